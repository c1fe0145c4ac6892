using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Node.Kubelet.Registration;

/// <summary>The node's heartbeat: a Lease of forty seconds in kube-node-lease, renewed every ten while the Node exists.</summary>
public sealed class NodeLease(KubeClient client, string nodeName, Func<KubeNode?> node, TimeProvider time, ILogger log)
{
    public const string Namespace = "kube-node-lease";
    private static readonly TimeSpan Renewal = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    /// <summary>Leaves time for another attempt before the node counts as unreachable.</summary>
    private static readonly TimeSpan RenewalTimeout = TimeSpan.FromSeconds(30);
    private Lease? _held;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var renewed = node() is not null && await RenewAsync(cancellationToken);
            await Task.Delay(renewed ? Renewal : RetryPause, time, cancellationToken);
        }
    }

    private async Task<bool> RenewAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(RenewalTimeout, time);
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            var leases = client.Resource<Lease>();
            _held = _held is null
                ? await TakeAsync(leases, attempt.Token)
                : await leases.UpdateAsync(Renewed(_held), attempt.Token);
            return true;
        }
        catch (StatusException e) when (e.IsConflict || e.IsNotFound)
        {
            _held = null;
            return false;
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            log.LeaseFailed(e.Message);
            return false;
        }
    }

    private async Task<Lease> TakeAsync(ResourceClient<Lease> leases, CancellationToken cancellationToken)
    {
        try
        {
            var existing = await leases.GetAsync(Namespace, nodeName, cancellationToken);
            return await leases.UpdateAsync(Renewed(existing), cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            var metadata = new ObjectMeta { Name = nodeName, Namespace = Namespace };
            return await leases.CreateAsync(
                Renewed(new Lease { ApiVersion = "coordination.k8s.io/v1", Kind = "Lease", Metadata = metadata }), cancellationToken);
        }
    }

    /// <summary>The lease may be older than the Node object, so its owner is set with each renewal.</summary>
    private Lease Renewed(Lease lease) => lease with
    {
        Metadata = lease.Metadata! with { OwnerReferences = Owner() ?? lease.Metadata.OwnerReferences },
        Spec = (lease.Spec ?? new LeaseSpec()) with
        {
            HolderIdentity = nodeName,
            LeaseDurationSeconds = 40,
            RenewTime = new MicroTime(time.GetUtcNow()),
        },
    };

    private IReadOnlyList<OwnerReference>? Owner() =>
        node() is { } owner ? [new OwnerReference { ApiVersion = "v1", Kind = "Node", Name = owner.Name, Uid = owner.Uid }] : null;
}
