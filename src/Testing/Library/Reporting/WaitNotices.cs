namespace MiniKube.Testing.Reporting;

/// <summary>Tells the user what a search is waiting for, when a wait or a silence has become long. Thread-safe.</summary>
/// <param name="say">Gets the lines of one notice.</param>
internal sealed class WaitNotices(Action<IReadOnlyList<string>> say, SecretValues secrets, TimeProvider time)
{
    /// <summary>It is longer than the default patience, so an ordinary wait gets no notice.</summary>
    public static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(12);

    /// <summary>Many runs wait for the same thing at once.</summary>
    public static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, DateTimeOffset> _told = new(StringComparer.Ordinal);
    private DateTimeOffset _lastOutput = time.GetUtcNow();

    /// <summary>Records that the user has been shown other progress.</summary>
    public void RecordOutput()
    {
        lock (_told) _lastOutput = time.GetUtcNow();
    }

    /// <param name="who">As in <c>The install</c>.</param>
    /// <param name="what">Completes "waits for …".</param>
    /// <returns>It is followed until it is disposed.</returns>
    public Waiter Follow(string who, string what) => new(this, time, who, what);

    /// <param name="isTold">Whether this wait has had a notice.</param>
    private bool TryTakeTurn(string what, DateTimeOffset since, bool isTold)
    {
        lock (_told)
        {
            var now = time.GetUtcNow();
            var isSilent = now - _lastOutput >= MaxSilence;
            var isDue = isSilent || now - since >= MaxSilence;
            var wasJustTold = _told.TryGetValue(what, out var last) && now - last < RepeatInterval;
            var isNew = !wasJustTold || (isSilent && !isTold);
            if (isDue && isNew) _lastOutput = _told[what] = now;
            return isDue && isNew;
        }
    }

    private void Say(IEnumerable<string> lines) => say([.. lines.Select(secrets.Hide).Select(Report.Shorten)]);

    /// <summary>The install or one run, which waits for one thing after another.</summary>
    internal sealed class Waiter : IDisposable
    {
        private readonly WaitNotices _notices;
        private readonly TimeProvider _time;
        private readonly string _who;
        private readonly ITimer _timer;
        private volatile Current _current;
        private volatile string? _lastTold;
        private volatile bool _hasEnded;

        public Waiter(WaitNotices notices, TimeProvider time, string who, string what)
        {
            _notices = notices;
            _time = time;
            _who = who;
            _current = new Current(what, time.GetUtcNow());
            _timer = time.CreateTimer(state => _ = CheckAsync(), null, CheckInterval, CheckInterval);
        }

        /// <summary>Returns further lines for a notice.</summary>
        public Func<Task<IEnumerable<string>>>? Details { get; set; }

        public void WaitFor(string what)
        {
            if (what != _current.What) _current = new Current(what, _time.GetUtcNow());
        }

        public void Dispose()
        {
            _hasEnded = true;
            _timer.Dispose();
        }

        private async Task CheckAsync()
        {
            var (what, since) = _current;
            if (!_notices.TryTakeTurn(what, since, isTold: what == _lastTold)) return;
            _lastTold = what;

            // The details cannot be read if the run ends meanwhile.
            var reading = Details?.Invoke() ?? Task.FromResult<IEnumerable<string>>([]);
            await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var details = reading.IsCompletedSuccessfully ? await reading : [];
            if (!_hasEnded) _notices.Say(details.Select(line => $"  {line}").Prepend($"{_who} waits for {what}"));
        }

        private sealed record Current(string What, DateTimeOffset Since);
    }
}
