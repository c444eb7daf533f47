// SPDX-License-Identifier: Apache-2.0
// The inbox of merge requests. The URL can select one of them, or a comparison, instead.
import { ComparisonPage } from "../review/comparison";
import { Inbox } from "../review/inbox";
import { RequestPage } from "../review/request";
import { useLocation } from "../ui/location";

export function ReviewPage() {
  const place = useLocation();
  const [request, source] = [place.get("request"), place.get("source")];
  return (
    <div className="review stack">
      {request && <RequestPage key={request} number={request} />}
      {!request && source && <ComparisonPage source={source} into={place.get("into") ?? "main"} />}
      {!request && !source && <Inbox />}
    </div>
  );
}
