using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources.History;
using MiniKube.Cli.Mk.Resources.Reading;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Cli.Mk.Resources.Choosing;

/// <summary>Which objects a verb needs from the server. Those of a type or a selector are always listed.</summary>
internal enum ObjectReading
{
    /// <summary>The names are enough, as for <c>delete</c>.</summary>
    None,

    /// <summary>An object of a file stands for itself, and need not exist.</summary>
    UnlessInFile,

    /// <summary>Every object is read, and a selector applies to the labels that it has on the server.</summary>
    Live,
}

/// <param name="Item">Empty if the object was neither read nor in a file.</param>
/// <param name="File">Empty unless a file has named the object.</param>
internal sealed record ChosenObject(ObjectAddress Address, JsonObject Item, string File);

/// <summary>The objects that a command line means. Every verb gets its objects here. A choice that is empty or contradicts itself is
/// refused as a whole. After an object that cannot be read, the others follow, and <see cref="Failures"/> has the error.</summary>
internal sealed class ChosenObjects
{
    private readonly ApiSession _session;
    private readonly ObjectQuery _query;
    private readonly ObjectFetcher _fetcher;
    private readonly IReadOnlyList<string> _files;
    private readonly IReadOnlyList<ResourceTarget> _named;
    private readonly Selector _ofFiles;
    private readonly List<Exception> _unreadable = [];
    private List<(string File, JsonObject Item)>? _manifests;

    /// <exception cref="CommandException">The choice is refused; in kubectl's words.</exception>
    public ChosenObjects(ApiSession session, ResourceCatalog catalog, ObjectQuery query)
    {
        (_session, Catalog, _query, _fetcher) = (session, catalog, query, new ObjectFetcher(session, query));
        _files = query.Files.Count == 0 ? [] : ManifestSources.Expand(query.Files, query.IsRecursive);
        var arguments = ResourceArguments.Split(query.Words);
        _named = _files.Count > 0 ? [] : arguments.Resolve(catalog);
        query.RequireUnambiguous(arguments);
        if (query.AllNamespaces && _named.Any(t => t is { Name: not null, Type.Namespaced: true }))
            throw new CommandException("a resource cannot be retrieved by name across all namespaces");
        _named = [.. _named.Select(t => t.Type.Namespaced ? t with { Namespace = Namespace } : t)];
        _ofFiles = _files.Count > 0 ? ParseSelector(query.Labels) : Selector.Everything;
    }

    public ResourceCatalog Catalog { get; }

    public Failures Failures { get; } = new();

    /// <summary>Whether the form of the command line implies one object: one name, or one file.</summary>
    public bool IsSingle => _named is [{ Name: not null }] || _files is [not ManifestSources.StandardInput];

    private string Namespace => _query.AllNamespaces ? "" : _session.Namespace;

    /// <inheritdoc cref="ChosenObjects(ApiSession, ResourceCatalog, ObjectQuery)"/>
    public static async Task<ChosenObjects> ResolveAsync(ApiSession session, ObjectQuery query, CancellationToken cancellationToken) =>
        new(session, await ResourceCatalog.ReadAsync(session, cancellationToken, query.Moment is null ? null : Moment.DeletedTypeHint),
            query);

    /// <summary>The objects and collections, without asking the server.</summary>
    public IEnumerable<ResourceTarget> Targets() => _files.Count == 0 ? _named : TargetsOfFiles();

    /// <summary>The server's response for each target: an object, a list, or a table.</summary>
    public async IAsyncEnumerable<(ResourceTarget Target, JsonObject Response)> ResponsesAsync(string accept, string parameters,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var target in Targets())
        {
            if (await TryFetchAsync(target, accept, parameters, cancellationToken) is { } response) yield return (target, response);
        }
    }

    public async IAsyncEnumerable<ChosenObject> ReadAsync(ObjectReading reading,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var target in Targets())
        {
            var isRead = target.Name is null || reading == ObjectReading.Live
                || (reading == ObjectReading.UnlessInFile && target.Manifest is null);
            var response = isRead ? await TryFetchAsync(target, "application/json", "", cancellationToken) : target.Manifest ?? [];
            if (response is null) continue;
            foreach (var item in target.Name is null ? ObjectLists.Items(response, target.Type) : [response])
            {
                var metadata = item["metadata"];
                var address = target.Name is { } name
                    ? new ObjectAddress(target.Type, target.Namespace, name)
                    : new ObjectAddress(target.Type, (string?)metadata?["namespace"] ?? target.Namespace, (string?)metadata?["name"] ?? "");
                if (Matches(item) && IsInNamedNamespace(target.Type, address.Namespace)) yield return new(address, item, target.File);
            }
        }
    }

    /// <summary>Acts on each object, even if another one fails, and then prints the errors.</summary>
    /// <param name="ifNone">The error if there is no object.</param>
    /// <returns>The exit code.</returns>
    public async Task<int> ForEachAsync(ObjectReading reading, Func<ChosenObject, Task> act, string? ifNone,
        CancellationToken cancellationToken)
    {
        var count = 0;
        await foreach (var chosen in ReadAsync(reading, cancellationToken))
        {
            count++;
            await Failures.TryAsync(() => act(chosen));
        }

        if (count == 0 && Failures.Count == 0 && ifNone is not null) Failures.Add(new CommandException(ifNone));
        return await Failures.ReportAsync();
    }

    /// <summary>False for an object of a file that the label selector excludes. The server selects all others.</summary>
    public bool Matches(JsonNode? item) => _ofFiles.Matches(item?["metadata"]?["labels"] as JsonObject);

    private static Selector ParseSelector(string text)
    {
        try
        {
            return Selector.Parse(text);
        }
        catch (FormatException e)
        {
            throw new CommandException($"the provided selector \"{text}\" is not valid: {e.Message}");
        }
    }

    private IEnumerable<ResourceTarget> TargetsOfFiles()
    {
        _manifests ??= [.. Manifests.ReadFiles(_files, _query.ValidatesFiles, _unreadable.Add)]; // standard input can be read only once
        List<Exception> unreadable = [.. _unreadable];
        foreach (var (file, item) in _manifests)
        {
            if (Catalog.ForManifest(item, file, unreadable.Add) is not { } type) continue;
            var metadata = (item["metadata"] ??= new JsonObject()).AsObject();
            var ns = (string?)metadata["namespace"] is { Length: > 0 } own ? own : Namespace;
            if (!IsInNamedNamespace(type, ns, reports: Matches(item))) continue;
            if (type.Namespaced && ns.Length > 0) metadata["namespace"] = ns;
            else metadata.Remove("namespace");
            yield return new ResourceTarget(type, (string?)metadata["name"] ?? "")
            {
                Namespace = type.Namespaced ? ns : "",
                Manifest = item,
                File = file,
            };
        }

        Failures.AddGroup(unreadable);
    }

    private bool IsInNamedNamespace(ResourceType type, string ns, bool reports = true)
    {
        if (!type.Namespaced || ns == Namespace || !_session.NamespaceIsNamed
            || _query is { AllNamespaces: true, OverridesNamespace: true })
            return true;
        var message = $"the namespace from the provided object \"{ns}\" does not match the namespace \"{Namespace}\". You must pass '--namespace={ns}' to perform this operation.";
        if (reports) Failures.Add(new CommandException(message));
        return false;
    }

    private async Task<JsonObject?> TryFetchAsync(ResourceTarget target, string accept, string parameters,
        CancellationToken cancellationToken)
    {
        try
        {
            return await _fetcher.FetchAsync(target, accept, parameters, cancellationToken);
        }
        catch (Exception e) when (e is StatusException or CommandException)
        {
            Failures.Add(e);
            return null;
        }
    }
}
