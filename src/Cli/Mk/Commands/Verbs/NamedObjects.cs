using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary>Selects the objects of a verb by name or by <c>-f</c>. <see cref="ObjectChoice"/> is for verbs that also have selectors.
/// </summary>
internal sealed class NamedObjects
{
    private readonly Argument<string[]> _words = Words.Argument("RESOURCE", "TYPE NAME... or TYPE/NAME...");
    private readonly ManifestOptions _manifests = new();

    /// <summary>Whether a type without a name stands for all of its objects.</summary>
    public bool AcceptsTypes { get; init; }

    public Command AddTo(Command command)
    {
        command.Arguments.Add(_words);
        _manifests.AddFilesTo(command);
        return command;
    }

    /// <summary>Acts on each object, even if another one fails.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> ForEachAsync<T>(IEnumerable<T> objects, Func<T, Task> act)
    {
        var exitCode = 0;
        foreach (var item in objects)
        {
            try
            {
                await act(item);
            }
            catch (Exception e) when (e is StatusException or CommandException)
            {
                exitCode = 1;
                await Console.Error.WriteLineAsync(e is StatusException status ? ErrorText.Of(status) : "error: " + e.Message);
            }
        }

        return exitCode;
    }

    /// <exception cref="CommandException">Nothing is named, or both names and files are; in kubectl's words.</exception>
    public async Task<IReadOnlyList<NamedObject>> FindAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var words = arguments.GetValue(_words) ?? [];
        if (_manifests.Given(arguments) == (words.Length > 0))
        {
            throw new CommandException(words.Length > 0
                ? "when paths, URLs, or stdin is provided as input, you may not specify resource arguments as well"
                : "You must provide one or more resources by argument or filename.\nExample resource specifications include:\n"
                    + "   '-f rsrc.yaml'\n   '--filename=rsrc.json'\n   '<resource> <name>'\n   '<resource>'");
        }

        var catalog = await ResourceCatalog.ReadAsync(session, cancellationToken);
        if (words.Length == 0)
            return [.. _manifests.ReadWithFiles(arguments)
                .Select(m => new NamedObject(ObjectAddress.Of(m.Object, m.File, catalog, session), m.Object))];
        List<NamedObject> found = [];
        foreach (var target in ResourceArguments.Parse(words, catalog))
        {
            if (target.Name is null && !AcceptsTypes) throw new CommandException("resource(s) were provided, but no name was specified");
            IEnumerable<string> names = target.Name is { } name
                ? [name]
                : OutputOption.Items(await session.GetAsync(target.Type.Path(session.Namespace), cancellationToken))
                    .Select(o => (string)o["metadata"]!["name"]!);
            found.AddRange(names.Select(n => new NamedObject(new ObjectAddress(target.Type, session.Namespace, n), null)));
        }

        return found;
    }
}

/// <param name="Manifest">The object as a file has it, if it was named by a file.</param>
internal sealed record NamedObject(ObjectAddress Address, JsonObject? Manifest)
{
    /// <summary>As in kubectl, an object from a file need not exist in the cluster.</summary>
    public async Task<JsonObject> ReadAsync(ApiSession session, CancellationToken cancellationToken) =>
        Manifest ?? await session.GetAsync(Address.Path, cancellationToken);
}
