using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.ControlPlane.ApiServer.Protections.Users;

/// <summary>Limits how many requests of a user are forwarded to other servers in a second. Each may need a TLS handshake, and the
/// requests of other users for the same server wait behind these.</summary>
internal sealed class ForwardingPace(TimeProvider time)
{
    public const int PerSecond = 50;

    private readonly KeyedLocks _starts = new(PerSecond);

    public async Task WaitAsync(UserInfo user, CancellationToken cancellationToken)
    {
        if (user.InGroup(UserInfo.Masters) || RequestShares.IsControlPlane(user))
            return;
        IDisposable start = await _starts.EnterAsync(RequestShares.KeyOf(user), cancellationToken);
        _ = Task.Delay(TimeSpan.FromSeconds(1), time, CancellationToken.None).ContinueWith(_ => start.Dispose(), TaskScheduler.Default);
    }
}
