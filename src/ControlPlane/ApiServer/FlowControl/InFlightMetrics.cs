using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>The most reads and writes that were served at once, in this second or the one before. Watches are not counted.</summary>
internal sealed class InFlightMetrics
{
    private readonly Peak _reads;
    private readonly Peak _writes;

    public InFlightMetrics(MetricRegistry metrics, TimeProvider time)
    {
        (_reads, _writes) = (new Peak(time), new Peak(time));
        metrics.Collect("apiserver_current_inflight_requests", "The most requests that were served at once in the last second.",
            ["request_kind"], () => [(["mutating"], _writes.Add(0)), (["readOnly"], _reads.Add(0))]);
    }

    /// <returns>What to call once when the request ends. Null if it is not counted.</returns>
    public Action? Enter(string verb)
    {
        if (verb == "watch")
            return null;
        Peak peak = verb is "get" or "list" ? _reads : _writes;
        peak.Add(1);
        return peak.Leave;
    }

    private sealed class Peak(TimeProvider time)
    {
        private readonly Lock _gate = new();
        private long _second;
        private int _running;
        private int _current;
        private int _previous;

        public void Leave() => Add(-1);

        /// <returns>The peak.</returns>
        public int Add(int change)
        {
            long second = time.GetTimestamp() / time.TimestampFrequency;
            lock (_gate)
            {
                if (second > _second)
                    (_previous, _current, _second) = (second == _second + 1 ? _current : _running, _running, second);
                _running += change;
                _current = Math.Max(_current, _running);
                return Math.Max(_current, _previous);
            }
        }
    }
}
