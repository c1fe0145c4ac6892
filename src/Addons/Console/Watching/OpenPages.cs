using System.Text;
using System.Threading.Channels;

namespace MiniKube.Addons.Console.Watching;

/// <summary>An update of the page.</summary>
/// <param name="Json">One line.</param>
internal sealed record Update(string Name, string Json);

/// <summary>The pages that are open, and what a new one is shown first: the latest update of each name, and the timeline.</summary>
internal sealed class OpenPages
{
    public const string TimelineName = "timeline";
    public const string ViewName = "view";
    public const string ObjectsName = "objects";
    public const string TrafficName = "traffic";
    public const string ClientsName = "clients";
    private const int MaxPages = 20;
    private const int MaxEntries = 1000;

    /// <summary>So that a page that is loaded again finds everything running.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(20);

    /// <summary>The updates that together are one state of the page.</summary>
    private static readonly string[] StateNames = [ViewName, ObjectsName, TrafficName, ClientsName];

    private readonly Lock _gate = new();
    private readonly List<OpenPage> _open = [];
    private readonly Dictionary<string, Update> _latest = [];
    private readonly Queue<string> _changes = [];
    private readonly Queue<string> _events = [];
    private TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<CancellationTokenSource> _running = [];
    private StateMark _nextMark;
    private DateTimeOffset _lastView = DateTimeOffset.UnixEpoch;

    public PastStates Past { get; } = new(MaxEntries);

    /// <summary>A time with which the <see cref="Past"/> finds the next view.</summary>
    public DateTimeOffset AfterLastView
    {
        get
        {
            lock (_gate) return _lastView.AddMilliseconds(1);
        }
    }

    /// <summary>Null if there are too many. The page is closed by disposing it.</summary>
    public OpenPage? Open()
    {
        lock (_gate)
        {
            if (_open.Count == MaxPages) return null;
            var page = new OpenPage(Close);
            page.Add(new Update(TimelineName, Joined(_changes.Concat(_events))));
            foreach (var update in _latest.Values) page.Add(update);
            _open.Add(page);
            foreach (var running in _running) running.CancelAfter(Timeout.InfiniteTimeSpan);
            _opened.TrySetResult();
            return page;
        }
    }

    /// <summary>Shows the update to all pages. Later pages see it too, unless another of this name has replaced it.</summary>
    public void Show(string name, string json)
    {
        lock (_gate)
        {
            _latest[name] = new Update(name, json);
            foreach (var page in _open) page.Add(_latest[name]);
        }
    }

    /// <summary>Shows a view, and adds it to the <see cref="Past"/> with the other updates that are shown beside it.</summary>
    public void ShowView(DateTimeOffset time, string json)
    {
        string state;
        StateMark mark;
        lock (_gate)
        {
            Show(ViewName, json);
            var parts = StateNames.Where(_latest.ContainsKey).Select(name => $"\"{name}\":{_latest[name].Json}");
            state = $"{{{string.Join(',', parts)}}}";
            _lastView = time;
            mark = _nextMark;
            _nextMark = StateMark.None;
        }

        Past.Add(time, state, mark);
    }

    /// <summary>Adds entries to the timeline of all pages. They lead to the next view.</summary>
    /// <param name="entries">JSON objects, each on one line.</param>
    /// <param name="areEvents">Any tenant can write Events, so they have a limit of their own.</param>
    public void Append(IReadOnlyCollection<string> entries, bool areEvents = false)
    {
        var kept = areEvents ? _events : _changes;
        lock (_gate)
        {
            if (entries.Count == 0) return;
            if (_nextMark != StateMark.Change) _nextMark = areEvents ? StateMark.Event : StateMark.Change;
            foreach (var entry in entries) kept.Enqueue(entry);
            while (kept.Count > MaxEntries) kept.Dequeue();
            foreach (var page in _open) page.Add(new Update(TimelineName, Joined(entries)));
        }
    }

    /// <summary>Runs the work whenever a page is open, until cancelled. An idle cluster costs nothing.</summary>
    public async Task RunWhileOpenAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task opened;
            lock (_gate) opened = _opened.Task;
            await opened.WaitAsync(cancellationToken);
            using var running = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            lock (_gate)
            {
                _running.Add(running);
                if (_open.Count == 0) running.CancelAfter(Grace);
            }

            try
            {
                await work(running.Token);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                // Nobody looks at it any more.
            }
            finally
            {
                lock (_gate)
                {
                    _running.Remove(running);
                    _latest.Remove(ViewName); // the next page would take it for the present
                    _latest.Remove(ClientsName);
                    if (_open.Count == 0 && _opened.Task.IsCompleted) _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
                }
            }
        }
    }

    private void Close(OpenPage page)
    {
        lock (_gate)
        {
            if (!_open.Remove(page) || _open.Count > 0) return;
            foreach (var running in _running) running.CancelAfter(Grace);
        }
    }

    private static string Joined(IEnumerable<string> entries) => new StringBuilder("[").AppendJoin(',', entries).Append(']').ToString();
}

/// <summary>The updates that one page has not received yet.</summary>
internal sealed class OpenPage(Action<OpenPage> close) : IDisposable
{
    private const int MaxUpdates = 100;

    private readonly Channel<Update> _updates = Channel.CreateBounded<Update>(MaxUpdates);

    /// <summary>A page that cannot keep up is disconnected. It connects again and is shown the latest state.</summary>
    public void Add(Update update)
    {
        if (!_updates.Writer.TryWrite(update)) _updates.Writer.TryComplete();
    }

    public IAsyncEnumerable<Update> ReadAsync(CancellationToken cancellationToken) => _updates.Reader.ReadAllAsync(cancellationToken);

    public void Dispose() => close(this);
}
