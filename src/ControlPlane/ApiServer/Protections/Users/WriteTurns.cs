using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Protections.Users;

/// <summary>Limits how many writes of a user run at a time. A user has more than a hundred seats. With that many writes in the queue of the
/// thread pool, every step of another user's request would wait for all of them.</summary>
internal sealed class WriteTurns(int processors, TimeProvider time)
{
    public static readonly Limit Running = new("running-writes-per-user", 8, "writes")
    {
        IsForTenants = true,
        Amount = "for each processor, 8 small writes and one above 16 KiB; for every two processors, one above 48 KiB",
        Rule = "The writes of one user in one namespace that run at the same time. The others wait; a turn takes at most a "
            + "quarter of a second, or a second for a large write. Administrators and components are exempt.",
        InKubernetes = "Only priority and fairness limits requests.",
    };

    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LargeTurn = TimeSpan.FromSeconds(1);

    private readonly KeyedConcurrency _small = new(Running, 8 * processors);

    /// <summary>Writes that run together must finish within a turn. Otherwise more would start, and slow them down further.</summary>
    private readonly KeyedConcurrency _medium = new(Running, processors);

    /// <summary>The size of a body with aliases or copies is unknown until it has been expanded, and expanding more bodies than there are
    /// processors would only waste memory and delay other users.</summary>
    private readonly KeyedConcurrency _large = new(Running, (processors + 1) / 2);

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
        var (turns, turn) = seats == 1 ? (_small, Turn) : seats < FlowGate.SeatsOfLargeRequest ? (_medium, Turn) : (_large, LargeTurn);
        // Turns are per namespace, so that one tenant's slow webhook does not delay an operator that serves all tenants.
        return turns.RunAsync($"{c.Namespace} {Callers.KeyOf(c.User)}", write, turn, time, c.Cancellation);
    }

    private static bool IsExempt(RequestContext c, int seats) => seats == 0 || Callers.IsComponent(c.User);
}
