using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ControlPlane.ApiServer.Tuning;

/// <summary>Groups writes that arrive together into a <see cref="WriteBatch"/>. Each batch belongs to one user and one namespace, because
/// an expensive write delays the rest of its batch. There is no timer: a batch waits only for work that is already queued.</summary>
/// <param name="schedule">Runs an action after the work that is queued now.</param>
internal sealed class WriteBatcher(Action<Action> schedule)
{
    internal const int MaxWrites = 16;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string? User, string Namespace), WriteBatch> _open = [];

    public WriteBatcher()
        : this(action => ThreadPool.UnsafeQueueUserWorkItem(static run => run(), action, preferLocal: false))
    {
    }

    /// <summary>The stage in which small writes join a batch.</summary>
    public Task JoinAsync(Exchange e, Handler next)
    {
        return e is { Query: not null, Verb: "create" or "update" or "patch", Admitted.IsSmall: true } ? InBatchAsync() : next(e);

        async Task InBatchAsync()
        {
            await JoinAsync(e.Context!);
            await next(e);
        }
    }

    /// <summary>Lets the other writes of the batch run before each step of a write.</summary>
    public static IEnumerable<WriteStep> Interleave(IEnumerable<WriteStep> steps) =>
        steps.SelectMany(step => (WriteStep[])[new("batch", w => new ValueTask(YieldAsync(w.Context))), step]);

    /// <summary>A write does not yield while it holds a lock that other users may need.</summary>
    internal static Task YieldAsync(RequestContext c) =>
        c.Locks?.Count > 0 ? Task.CompletedTask : c.Features.Get<WriteBatch>()?.NextStepAsync() ?? Task.CompletedTask;

    /// <summary>Adds a request to a batch. The task completes when the request can start.</summary>
    public Task JoinAsync(RequestContext c)
    {
        // Nodes count as one user. They make most writes of a large cluster, but each makes only one at a time.
        var key = (NodeIdentity.IsNode(c.User) && !c.Resource.IsCustom ? null : c.User.Name, c.Namespace);
        lock (_gate)
        {
            if (!_open.TryGetValue(key, out WriteBatch? batch))
                Schedule(key, batch = _open[key] = new WriteBatch(), previousCount: 1);
            c.Features.Set(batch);
            Task turn = batch.EnqueueAsync();
            if (batch.Count == MaxWrites)
                _open.Remove(key);
            return turn;
        }
    }

    /// <summary>Runs the batch once it is full or has stopped growing.</summary>
    private void Schedule((string?, string) key, WriteBatch batch, int previousCount) => schedule(() =>
    {
        lock (_gate)
        {
            bool isOpen = batch.Count < MaxWrites; // otherwise the key may already belong to the next batch
            if (isOpen && batch.Count > previousCount)
            {
                Schedule(key, batch, batch.Count);
                return;
            }

            if (isOpen)
                _open.Remove(key);
        }

        batch.Run();
    });
}
