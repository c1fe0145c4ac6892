using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Protections.Users;

/// <summary>Limits how many requests of a user are forwarded to other servers in a second. Each may need a TLS handshake, and the
/// requests of other users for the same server wait behind these.</summary>
internal sealed class ForwardingPace(TimeProvider time)
{
    public const int PerSecond = 50;

    public static readonly Limit Starts = new("forwarding-rate-per-user", PerSecond, "requests per second")
    {
        IsForTenants = true,
        Rule = "The requests of one user to aggregated APIs, kubelets and proxies, for each API server. The others wait. "
            + "Administrators and the control plane are exempt.",
        InKubernetes = "Only priority and fairness limits requests.",
    };

    /// <summary>Each start takes a turn for a second. A token bucket would allow twice as many in the first second.</summary>
    private readonly KeyedConcurrency _starts = new(Starts);

    public async Task WaitAsync(UserInfo user, CancellationToken cancellationToken)
    {
        if (user.InGroup(UserInfo.Masters) || Callers.IsControlPlane(user))
            return;
        IDisposable start = await _starts.EnterAsync(Callers.KeyOf(user), cancellationToken);
        _ = Task.Delay(TimeSpan.FromSeconds(1), time, CancellationToken.None).ContinueWith(_ => start.Dispose(), TaskScheduler.Default);
    }
}
