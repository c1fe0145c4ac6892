using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>What limits requests while priority and fairness is disabled: one count for reads and one for writes, without queues.
/// Watches are not counted, and <c>system:masters</c> is never refused.</summary>
/// <param name="maxReads">0 for no limit. The same applies to <paramref name="maxWrites"/>.</param>
public sealed class InFlightLimits(int maxReads, int maxWrites)
{
    private readonly Count _reads = new(maxReads);
    private readonly Count _writes = new(maxWrites);

    /// <returns>What to call once when the request ends. Null if it is not counted.</returns>
    /// <exception cref="StatusException">429.</exception>
    public Action? Enter(in FlowRequest request)
    {
        if (request.Verb == "watch")
            return null;
        Count count = request.Verb is "get" or "list" ? _reads : _writes;
        if (count.TryEnter())
            return count.Leave;
        return request.User.InGroup(UserInfo.Masters) ? null : throw ApiErrors.TooManyRequests();
    }

    private sealed class Count(int limit)
    {
        private readonly Lock _gate = new();
        private int _running;

        public bool TryEnter()
        {
            lock (_gate)
            {
                if (limit > 0 && _running == limit)
                    return false;
                _running++;
                return true;
            }
        }

        public void Leave()
        {
            lock (_gate)
                _running--;
        }
    }
}
