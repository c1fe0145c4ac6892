using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;

/// <summary>Deletes the content of namespaces that are being deleted, and then removes their finalizer.</summary>
public sealed class NamespaceController : KeyedController
{
    private const string Name = "namespace-controller", Finalizer = "kubernetes";

    /// <summary>As in Kubernetes, the content stays this long. So all API servers see the deletion first, and <c>kubectl delete -f</c>
    /// still finds the objects that follow their Namespace in a file.</summary>
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(5);

    /// <summary>By name: when this process first saw the deletion. The clock of <c>deletionTimestamp</c> is another machine's.</summary>
    private readonly ConcurrentDictionary<string, (string? Uid, DateTimeOffset At)> _seen = new();
    private readonly ILister<Namespace> _namespaces;
    private readonly NamespaceContentDeleter _content;

    internal NamespaceController(ControllerContext context, IContentLimits limits)
        : base(context, Name, workers: 4)
    {
        var namespaces = Watch<Namespace>();
        var pods = Watch<Pod>();
        _namespaces = namespaces.Lister;
        // Each pass sends one request per resource, so it needs a higher rate limit.
        _content = new NamespaceContentDeleter(context.ClientFor(Name, rateFactor: 10), limits);
        // A webhook can change the conditions in each pass, so they must not cause the next one.
        namespaces.AddHandler(Enqueue, (old, now) => { if (!IsSameDeletion(old, now)) Enqueue(now); });
        namespaces.AddHandler(deleted: ns => Queue.Add(ns.Name));
        pods.AddHandler(deleted: p => { if (_namespaces.Get(null, p.Namespace) is { } ns) Enqueue(ns); });
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        // The cache may still show a namespace that has been replaced by a new one of the same name.
        var ns = await Client.Resource<Namespace>().FindAsync(null, key, cancellationToken);
        if (ns is not { IsBeingDeleted: true } || ns.Spec?.Finalizers?.Contains(Finalizer) != true)
        {
            _seen.TryRemove(key, out _);
            return;
        }

        if (!_seen.TryGetValue(key, out var seen) || seen.Uid != ns.Uid) _seen[key] = seen = (ns.Uid, SteadyNow);
        if (seen.At + GracePeriod - SteadyNow is { Ticks: > 0 } wait)
        {
            ContinueAfter(key, wait);
            return;
        }

        var content = await _content.DeleteAsync(key, cancellationToken);
        var conditions = NamespaceConditions.For(content, ns.Status?.Conditions, Now);
        if (ns.Status?.Phase != "Terminating" || !NamespaceConditions.Same(ns.Status?.Conditions, conditions))
            ns = await Client.Resource<Namespace>().UpdateStatusAsync(
                ns with { Status = new NamespaceStatus { Phase = "Terminating", Conditions = conditions } }, cancellationToken);
        if (content.IsGone) await FinalizeAsync(ns, cancellationToken);
        else ContinueAfter(key, CheckPeriod(Now - ns.Metadata!.DeletionTimestamp!.Value.Value));
    }

    /// <summary>Finalizers can delay a deletion, and nothing here watches them. A namespace that is stuck is checked less often, so that
    /// it leaves the rate limit to others.</summary>
    internal static TimeSpan CheckPeriod(TimeSpan waited) => TimeSpan.FromSeconds(Math.Clamp(waited.TotalSeconds / 8, 2, 20));

    protected override string NamespaceOf(string key) => key;

    private async Task FinalizeAsync(Namespace ns, CancellationToken cancellationToken)
    {
        var finalized = ns with { Spec = ns.Spec! with { Finalizers = [.. ns.Spec.Finalizers!.Where(f => f != Finalizer)] } };
        var answer = await Client.Raw.SendAsync(HttpMethod.Put, $"/api/v1/namespaces/{ns.Name}/finalize", ApiJson.Serialize(finalized),
            "application/json", null, cancellationToken);
        if (answer.Status == System.Net.HttpStatusCode.NotFound) return;
        if (ApiJson.Deserialize<Namespace>(answer.EnsureSuccess().Body).Spec?.Finalizers?.Contains(Finalizer) == true)
            throw FinalizerWrites.Kept(ns, Finalizer);
    }

    private static bool IsSameDeletion(Namespace old, Namespace now) =>
        old.IsBeingDeleted && old.Uid == now.Uid && (old.Spec?.Finalizers ?? []).SequenceEqual(now.Spec?.Finalizers ?? []);

    private void Enqueue(Namespace ns)
    {
        if (ns.IsBeingDeleted) Queue.Add(ns.Name);
    }
}
