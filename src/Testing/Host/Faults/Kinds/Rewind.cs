using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Testing.Host.Faults.Kinds;

/// <summary>The client's caches go back to an earlier revision, as if it had connected to an API server that lags: its watches end with
/// 410, it lists that revision, and its new watches get nothing until the fault is released.</summary>
internal sealed class Rewind(FaultPlan plan) : WatchFault(plan)
{
    /// <summary>The watches that have been ended, and not yet replaced by a list.</summary>
    private readonly List<CollectionView> _ended = [];

    /// <summary>The resources of which a watch has been ended or the earlier state has been served.</summary>
    private readonly HashSet<GroupResource> _rewound = [];

    private long Revision => Plan.Spec.Revision ?? Plan.AddedAt;

    public override void Attach(FaultyWatch watch)
    {
        watch.HasAllHistory = watch.Query.Revision == Revision; // otherwise the client would list again and again
        var isFirst = _rewound.Add(watch.View.Resource);
        if (!watch.HasBegun && watch.Query.ListsFirst)
        {
            _ended.Remove(watch.View);
            watch.ListAt(this, Revision);
        }
        else if (watch.HasBegun || (watch.Query.Revision != Revision && (isFirst || _ended.Contains(watch.View))))
        {
            if (watch.HasBegun || isFirst) _ended.Add(watch.View);
            watch.Expire(this, StartedAt);
        }
    }

    public override TimeSpan Hold(WatchItem item) => item.Revision > Revision ? Timeout.InfiniteTimeSpan : TimeSpan.Zero;

    /// <summary>A list without a resourceVersion is how a client gets around its cache. It stays current, unless it replaces a watch
    /// that this fault has ended.</summary>
    public override StatusException? Intercept(ClientRequest request)
    {
        if (request.Exchange is not { Verb: "list", Context: { Resource.Virtual: null } context } exchange) return null;
        if (request.Query is { ResourceVersionMatch: "Exact" } or { Continue.Length: > 0 }) return null;
        Selection.Check(request.Query);
        var filter = Selection.Filter(new ApiRequest(exchange.Http, exchange.Info, context, []), request.Query);
        var view = CollectionView.Of(request, filter.Name);
        if (!Plan.Target.Overlaps(view)) return null;
        if (!_ended.Remove(view) && request.Query.Revision is null) return null;
        _rewound.Add(view.Resource);
        Fired++;
        exchange.Http.Request.Query = new QueryCollection(new Dictionary<string, StringValues>(exchange.Http.Request.Query)
        {
            ["resourceVersion"] = Revision.ToString(CultureInfo.InvariantCulture),
            ["resourceVersionMatch"] = "Exact",
            ["limit"] = request.Query.PageSize.ToString(CultureInfo.InvariantCulture),
        });
        return null;
    }
}
