using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary>Selects the objects of a verb by name, by <c>-l</c> or <c>--all</c>, or by <c>-f</c>.</summary>
public sealed class ObjectChoice(string description)
{
    private readonly Argument<string[]> _words = Words.Argument("RESOURCE", description);
    private readonly Option<string?> _labels = new("--selector", "-l") { Description = "label selector to filter on, such as app=web" };
    private readonly Option<string?> _fields =
        new("--field-selector") { Description = "field selector to filter on, such as status.phase=Running" };
    private readonly Option<bool> _all = new("--all") { Description = "select all resources of the specified type in the namespace" };
    private readonly Option<bool> _everywhere = new("--all-namespaces", "-A")
    {
        Description = "with -l or --all, select the objects across all namespaces",
    };
    private readonly ManifestOptions _manifests = new();

    public Command AddTo(Command command)
    {
        command.Arguments.Add(_words);
        foreach (var option in (ReadOnlySpan<Option>)[_labels, _fields, _all, _everywhere]) command.Options.Add(option);
        _manifests.AddFilesTo(command);
        return command;
    }

    /// <summary>All words, for verbs whose last words say what to change.</summary>
    public IReadOnlyList<string> All(ParseResult arguments) => arguments.GetValue(_words) ?? [];

    /// <param name="others">The words at the end that name no object.</param>
    /// <exception cref="CommandException">Nothing is named, or a list is not asked for; in kubectl's words.</exception>
    public async Task<IReadOnlyList<ObjectAddress>> AddressesAsync(ApiSession session, ParseResult arguments,
        IReadOnlyCollection<string> others, CancellationToken cancellationToken)
    {
        var catalog = await ResourceCatalog.ReadAsync(session, cancellationToken);
        if (_manifests.Given(arguments))
            return [.. _manifests.ReadWithFiles(arguments).Select(m => ObjectAddress.Of(m.Object, m.File, catalog, session))];
        var named = All(arguments);
        if (named.Count == others.Count) throw new CommandException("required resource not specified");
        List<ObjectAddress> addresses = [];
        foreach (var target in ResourceArguments.Parse([.. named.Take(named.Count - others.Count)], catalog))
        {
            if (target.Name is not null) addresses.Add(new ObjectAddress(target.Type, session.Namespace, target.Name));
            else addresses.AddRange(await ListAsync(session, arguments, target.Type, cancellationToken));
        }

        return addresses.Count > 0 ? addresses : throw new CommandException("no matching resources found");
    }

    private async Task<IEnumerable<ObjectAddress>> ListAsync(ApiSession session, ParseResult arguments, ResourceType type,
        CancellationToken cancellationToken)
    {
        var query = new[] { ("labelSelector", arguments.GetValue(_labels)), ("fieldSelector", arguments.GetValue(_fields)) }
            .Where(q => !string.IsNullOrEmpty(q.Item2)).Select(q => $"{q.Item1}={Uri.EscapeDataString(q.Item2!)}").ToList();
        if (query.Count == 0 && !arguments.GetValue(_all))
            throw new CommandException("resource(s) were provided, but no name was specified");
        var path = type.Path(arguments.GetValue(_everywhere) ? null : session.Namespace);
        var list = await session.GetAsync(query.Count == 0 ? path : $"{path}?{string.Join('&', query)}", cancellationToken);
        return OutputOption.Items(list).Select(
            o => new ObjectAddress(type, (string?)o["metadata"]?["namespace"] ?? session.Namespace, (string)o["metadata"]!["name"]!));
    }
}
