using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Testing.Host.Standalone;

/// <summary>Renews a Lease in kube-system. The store records no times, so <c>mk get --at</c> finds a time by the Leases there, and the
/// components of a host hold none.</summary>
internal sealed class ClockLease(KubeClient client, TimeProvider time)
{
    private const string Namespace = "kube-system", Name = "mk-testing-host";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken)) await RenewAsync(cancellationToken);
    }

    public async Task RenewAsync(CancellationToken cancellationToken)
    {
        var leases = client.Resource<Lease>();
        var lease = new Lease
        {
            Metadata = new ObjectMeta { Namespace = Namespace, Name = Name },
            Spec = new LeaseSpec { HolderIdentity = Name, RenewTime = new MicroTime(time.GetUtcNow()) },
        };
        try
        {
            await (await leases.FindAsync(Namespace, Name, cancellationToken) is { } known
                ? leases.UpdateAsync(known with { Spec = lease.Spec }, cancellationToken)
                : leases.CreateAsync(lease, cancellationToken));
        }
        catch (Exception e) when (e is StatusException or HttpRequestException)
        {
            // A user's webhook can refuse it. The next renewal tries again.
        }
    }
}
