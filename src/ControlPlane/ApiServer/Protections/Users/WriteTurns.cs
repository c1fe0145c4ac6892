using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.ControlPlane.ApiServer.Protections.Users;

/// <summary>Limits how many writes of a user run at a time. A user has more than a hundred seats. With that many writes in the queue of the
/// thread pool, every step of another user's request would wait for all of them.</summary>
internal sealed class WriteTurns(int processors, TimeProvider time)
{
    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(250);

    private readonly LimitedTurns _small = new(8 * processors, Turn, time);

    /// <summary>Writes that run together must finish within a turn. Otherwise more would start, and slow them down further.</summary>
    private readonly LimitedTurns _medium = new(processors, Turn, time);

    /// <summary>The size of a body with aliases or copies is unknown until it has been expanded, and expanding more bodies than there are
    /// processors would only waste memory and delay other users.</summary>
    private readonly LimitedTurns _large = new((processors + 1) / 2, TimeSpan.FromSeconds(1), time);

    /// <summary>The request is parked while it waits for its turn, which its user can delay with other writes.</summary>
    public Task RunAsync(RequestContext c, AdmittedRequest admitted, Func<Task> write)
    {
        if (IsExempt(c, admitted.Seats))
            return write();
        var gate = new Lock();
        bool hasTurn = false, isParked = false;
        Task done = RunAsync(c, admitted.Seats, async () =>
        {
            lock (gate)
                hasTurn = true;
            if (isParked)
                await admitted.ReenterAsync(c.Cancellation);
            await write();
        });
        lock (gate)
        {
            isParked = !hasTurn;
            if (isParked)
                admitted.Park();
        }
        return done;
    }

    /// <param name="seats">Zero if the request is exempt from flow control.</param>
    public Task RunAsync(RequestContext c, int seats, Func<Task> write)
    {
        if (IsExempt(c, seats))
            return write();
        LimitedTurns turns = seats == 1 ? _small : seats < FlowGate.SeatsOfLargeRequest ? _medium : _large;
        // Turns are per namespace, so that one tenant's slow webhook does not delay an operator that serves all tenants.
        return turns.RunAsync($"{c.Namespace} {RequestShares.KeyOf(c.User)}", write, c.Cancellation);
    }

    private static bool IsExempt(RequestContext c, int seats) => seats == 0 || RequestShares.IsComponent(c.User);
}
