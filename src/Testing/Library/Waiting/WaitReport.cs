using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Objects;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Waiting;

/// <summary>The message of a wait that has timed out.</summary>
internal sealed class WaitReport(ApiConnection api, Wait wait)
{
    private const int MaxObjects = 3, MaxLines = 10;
    private const string LibraryUser = "mk-testing";

    private readonly StringBuilder _text = new();

    private Selection Selection => wait.Selection;

    public async Task<string> WriteAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        _text.Append(CultureInfo.InvariantCulture,
            $"Timed out after {timeout.TotalSeconds:0.###} s waiting for {Selection} {wait.Goal}.\n");
        if (wait.Error is { } error) Add("The predicate threw", $"{error.GetType().Name}: {error.Message}".Split('\n'));
        try
        {
            await AddRefusalsAsync(cancellationToken).ConfigureAwait(false);
            await AddEventsAsync(cancellationToken).ConfigureAwait(false);
            await AddWritesAsync(cancellationToken).ConfigureAwait(false);
            await AddObjectsAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (TestClusterException e)
        {
            Add("More could not be read", e.Message.Split('\n'));
        }

        return _text.ToString().TrimEnd();
    }

    private static string NameOf(JsonNode? item) => $"{item.Text("namespace")}/{item.Text("name")}".TrimStart('/');

    private static string TimeOf(JsonNode happening) => (happening.At("series", "lastObservedTime") ?? happening.At("lastTimestamp")
        ?? happening.At("eventTime") ?? happening.At("metadata", "creationTimestamp")).Text();

    private static string EventLine(JsonNode happening)
    {
        var (subject, author) = (happening.At("involvedObject"), happening.At("source", "component") ?? happening.At("reportingComponent"));
        var count = (happening.At("series", "count") ?? happening.At("count")).Text() is not ("" or "0" or "1") and var n ? $" (x{n})" : "";
        return $"{TimeOf(happening)} {happening.Text("type")} {happening.Text("reason")}{count} "
            + $"{subject.Text("kind").ToLowerInvariant()}/{subject.Text("name")}, from {author}: {happening.Text("message")}";
    }

    private static string RequestLine(JournalEntry request, bool explains)
    {
        var time = request.Time.UtcDateTime.ToString("HH:mm:ss.fff", CultureInfo.InvariantCulture);
        var agent = request.UserAgent is "" || request.UserAgent == request.User ? "" : $" ({request.UserAgent})";
        var line = $"{time} {request.Request} by {request.User}{agent}";
        if (request.Reason is null && request.Code < 400)
            return request.Changed ? line : $"{line}: no change";

        var message = explains ? request.Message : "";
        return FormattableString.Invariant($"{line}: {request.Code} {request.Reason}: {message}").TrimEnd(':', ' ');
    }

    private async Task AddObjectsAsync(CancellationToken cancellationToken)
    {
        foreach (var item in wait.Objects.Take(MaxObjects)) Add($"{Selection.Kind} {NameOf(item["metadata"])}", ObjectText.Lines(item));
        if (wait.Objects.Count > MaxObjects)
            AddLast($"{wait.Objects.Count - MaxObjects} more", wait.Objects.Skip(MaxObjects).Select(item => NameOf(item["metadata"])));
        if (wait.Objects.Count > 0) return;
        _text.Append(Selection.Name is null ? "\nThere are none.\n" : "\nIt does not exist.\n");
        var all = await GetAsync((Selection with { Namespace = null }).CollectionPath, cancellationToken).ConfigureAwait(false);
        AddLast($"Other {Selection.Type.Plural}", all.Select(item => NameOf(item["metadata"])));
    }

    /// <summary>The cause is often in an event of another object, such as a pod of a Deployment.</summary>
    private async Task AddEventsAsync(CancellationToken cancellationToken)
    {
        var all = await GetAsync("/api/v1/events", cancellationToken).ConfigureAwait(false);
        var events = all.OrderBy(TimeOf, StringComparer.Ordinal).ToLookup(happening => IsSelected(happening.At("involvedObject")));
        AddLast("Events", events[true].Select(EventLine).DefaultIfEmpty("none"));
        AddLast("Warnings about other objects", events[false].Where(happening => happening.Text("type") == "Warning").Select(EventLine));
    }

    /// <summary>An operator that does nothing has often been refused, by RBAC, validation or a webhook. The test has seen the refusals of
    /// its own calls as exceptions.</summary>
    private async Task AddRefusalsAsync(CancellationToken cancellationToken)
    {
        var refused = await api.GetAsync<WriteList>("/testing/writes?refused=true", cancellationToken).ConfigureAwait(false);
        AddLast("Refused requests", refused.Items.Where(request => request.Code is not (404 or 409) && request.User != LibraryUser)
            .Reverse().DistinctBy(request => (request.User, request.Verb, request.Resource, request.Code)).Reverse()
            .Select(request => RequestLine(request, explains: true)));
    }

    private async Task AddWritesAsync(CancellationToken cancellationToken)
    {
        var resource = $"{Selection.Type.Plural}.{Selection.Type.Group}".TrimEnd('.');
        var query = Parameter("resource", resource) + Parameter("namespace", Selection.Namespace) + Parameter("name", Selection.Name);
        var writes = await api.GetAsync<WriteList>($"/testing/writes?limit={MaxLines + 1}{query}", cancellationToken).ConfigureAwait(false);
        AddLast("Writes", writes.Items.Select(write => RequestLine(write, explains: false)).DefaultIfEmpty("none"));

        static string Parameter(string name, string? value) => value is null ? "" : $"&{name}={Uri.EscapeDataString(value)}";
    }

    private bool IsSelected(JsonNode? subject) => subject.Text("kind") == Selection.Kind && (Selection.Name is null
        ? wait.Objects.Any(item => NameOf(item["metadata"]) == NameOf(subject))
        : subject.Text("name") == Selection.Name && (Selection.Namespace is null || subject.Text("namespace") == Selection.Namespace));

    private async Task<IEnumerable<JsonNode>> GetAsync(string path, CancellationToken cancellationToken) =>
        (await api.SendAsync(HttpMethod.Get, path, null, cancellationToken).ConfigureAwait(false)).Elements("items");

    /// <summary>Adds the end of a list, or nothing if it is empty.</summary>
    private void AddLast(string title, IEnumerable<string> lines)
    {
        List<string> all = [.. lines];
        if (all.Count > 0) Add(all.Count > MaxLines ? $"{title} (the last {MaxLines})" : title, all.TakeLast(MaxLines));
    }

    private void Add(string title, IEnumerable<string> lines)
    {
        _text.Append('\n').Append(title).Append(":\n");
        foreach (var line in lines) _text.Append("  ").Append(line).Append('\n');
    }
}
