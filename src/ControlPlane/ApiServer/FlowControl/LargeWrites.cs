using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>The large writes of a user in a namespace take turns. The size of a body with aliases or copies is unknown until it has been
/// expanded. Expanding more bodies at a time than there are processors would only waste memory and delay other users.</summary>
internal sealed class LargeWrites(int atOnce, TimeProvider time)
{
    /// <summary>A write that waits for a webhook or for its client must not hold up the others for long.</summary>
    private static readonly TimeSpan LongestTurn = TimeSpan.FromSeconds(1);

    private readonly KeyedLocks _turns = new(atOnce);

    public async Task RunAsync(RequestContext c, Func<Task> write)
    {
        Task written;
        using (await _turns.EnterAsync($"{c.Namespace} {RequestShares.KeyOf(c.User)}", c.Cancellation))
        {
            written = write();
            await written.WaitAsync(LongestTurn, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        await written;
    }
}
