using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary>The options of verbs that read manifests.</summary>
public sealed class ManifestOptions
{
    private readonly Option<string[]> _files = new("--filename", "-f")
    {
        Description = "file, directory, pattern, URL, or - for standard input, that contains the resources",
        HelpName = "FILE",
    };
    private readonly Option<bool> _recursive = new("--recursive", "-R") { Description = "process the directory used in -f recursively" };
    private readonly DryRunOption _dryRun = new();

    public ManifestOptions AddTo(Command command)
    {
        AddFilesTo(command);
        _dryRun.AddTo(command);
        return this;
    }

    /// <summary>Adds the options for files, but not <c>--dry-run</c>, which verbs that only read do not need.</summary>
    public void AddFilesTo(Command command)
    {
        command.Options.Add(_files);
        command.Options.Add(_recursive);
    }

    public bool Given(ParseResult arguments) => arguments.GetValue(_files) is { Length: > 0 };

    public IReadOnlyList<JsonObject> Read(ParseResult arguments) => [.. ReadWithFiles(arguments).Select(m => m.Object)];

    /// <summary>Each object with the file it is from, for messages.</summary>
    public IReadOnlyList<(string File, JsonObject Object)> ReadWithFiles(ParseResult arguments) =>
        Manifests.Read(arguments.GetValue(_files) ?? [], arguments.GetValue(_recursive));

    /// <summary>The objects that can be read, for a verb that goes on after an error.</summary>
    /// <param name="validates">Whether an object without a kind ends the reading of its file, as for apply and create.</param>
    public IEnumerable<(string File, JsonObject Object)> ReadWithFiles(ParseResult arguments, Failures failures, bool validates) =>
        Manifests.Read(arguments.GetValue(_files) ?? [], arguments.GetValue(_recursive), validates, failures.Add);

    /// <summary>The addresses of the objects that can be read, whose kind the server has, and whose labels match.</summary>
    /// <param name="words">The arguments of the verb. There must be none.</param>
    public IReadOnlyList<(string File, ObjectAddress Address)> Addresses(ParseResult arguments, IReadOnlyList<string>? words,
        ApiSession session, ResourceCatalog catalog, string? selector, Failures failures)
    {
        if (words is { Count: > 0 })
            throw new CommandException("when paths, URLs, or stdin is provided as input, you may not specify resource arguments as well");
        List<(string, ObjectAddress)> addresses = [];
        foreach (var (file, item) in Selected(ReadWithFiles(arguments, failures, validates: false), selector))
        {
            try
            {
                addresses.Add((file, ObjectAddress.Of(item, file, catalog, session)));
            }
            catch (CommandException e)
            {
                failures.Add(e);
            }
        }

        return addresses;
    }

    /// <summary>The objects whose labels in the manifest match a selector.</summary>
    public static IEnumerable<(string File, JsonObject Object)> Selected(IEnumerable<(string File, JsonObject Object)> objects,
        string? selector)
    {
        try
        {
            var labels = Selector.Parse(selector);
            return objects.Where(o => labels.Matches(o.Object["metadata"]?["labels"] as JsonObject));
        }
        catch (FormatException e)
        {
            throw new CommandException($"the provided selector \"{selector}\" is not valid: {e.Message}");
        }
    }

    public bool IsClientDryRun(ParseResult arguments) => _dryRun.IsClient(arguments);

    public string DryRunQuery(ParseResult arguments) => _dryRun.Query(arguments);

    public string DryRunSuffix(ParseResult arguments) => _dryRun.Suffix(arguments);
}
