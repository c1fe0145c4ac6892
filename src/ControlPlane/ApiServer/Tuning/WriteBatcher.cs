using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ControlPlane.ApiServer.Tuning;

/// <summary>Groups writes that arrive together into a <see cref="WriteBatch"/>. Each batch belongs to one user and one namespace, because
/// an expensive write delays the rest of its batch. There is no timer: a batch waits only for work that is already queued.</summary>
/// <param name="schedule">Runs an action after the work that is queued now.</param>
internal sealed class WriteBatcher(Action<Action> schedule)
{
    internal const int MaxWrites = 16;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string User, string Namespace), WriteBatch> _open = [];

    public WriteBatcher()
        : this(action => ThreadPool.UnsafeQueueUserWorkItem(static run => run(), action, preferLocal: false))
    {
    }

    /// <summary>Adds a request to a batch. The task completes when the request can start.</summary>
    public Task JoinAsync(RequestContext c)
    {
        var key = (c.User.Name, c.Namespace);
        lock (_gate)
        {
            if (!_open.TryGetValue(key, out WriteBatch? batch))
                Schedule(key, batch = _open[key] = new WriteBatch(), previousCount: 1);
            c.Batch = batch;
            Task turn = batch.EnqueueAsync();
            if (batch.Count == MaxWrites)
                _open.Remove(key);
            return turn;
        }
    }

    /// <summary>Runs the batch once it is full or has stopped growing.</summary>
    private void Schedule((string, string) key, WriteBatch batch, int previousCount) => schedule(() =>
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
