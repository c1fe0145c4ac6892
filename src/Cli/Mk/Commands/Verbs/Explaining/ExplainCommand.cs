using System.CommandLine;
using System.Text.RegularExpressions;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Cli.Mk.Commands.Verbs.Explaining;

/// <summary><c>mk explain</c>: the documentation of a resource or of one of its fields, from the server's OpenAPI v3.</summary>
internal sealed partial class ExplainCommand
{
    private const string Plaintext = "plaintext";

    private readonly Argument<string[]> _words = Words.Argument("RESOURCE", "TYPE[.FIELD...], such as pod.spec.containers");
    private readonly Option<bool> _recursive =
        new("--recursive", "-R") { Description = "list the fields of all levels, without descriptions" };
    private readonly Option<int> _maxDepth =
        new("--max-depth") { Description = "with --recursive: how many levels to list (0 lists all)", HelpName = "LEVELS" };

    private readonly Option<string?> _version =
        new("--api-version") { Description = "explain this version of the resource, such as apps/v1", HelpName = "GROUP/VERSION" };
    private readonly Option<string> _output = new("--output", "-o")
    {
        Description = "output format",
        DefaultValueFactory = _ => Plaintext,
        CompletionSources = { Plaintext },
    };

    public static Command Build()
    {
        var explain = new ExplainCommand();
        var command = new Command("explain", "Get documentation for a resource")
        {
            explain._words, explain._recursive, explain._maxDepth, explain._version, explain._output,
        };
        return new Connection().Verb(command, explain.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var word = arguments.GetValue(_words) switch
        {
            [""] => throw new CommandException("a resource must be present, got: /, Resource="),
            [var only] => only,
            [_, ..] => throw new CommandException("We accept only this format: explain RESOURCE"),
            _ => throw new CommandException(
                "You must specify the type of resource to explain. Use \"mk api-resources\" for a complete list of supported resources."),
        };
        var (isRecursive, maxDepth) = (arguments.GetValue(_recursive), arguments.GetValue(_maxDepth));
        if (maxDepth > 0 && !isRecursive) throw new CommandException("--max-depth requires --recursive");
        if (maxDepth < 0) throw new CommandException("--max-depth must be non-negative");
        var wanted = arguments.GetValue(_version) ?? "";
        var (type, fields) = Resolve(word, await ResourceCatalog.ReadAsync(session, cancellationToken), mayNameGroup: wanted.Length == 0);
        var (group, version) = wanted.Split('/') switch
        {
            [""] => (type.Group, type.Version),
            [var core] => ("", core),
            [var name, var number] => (name, number),
            _ => throw new CommandException($"unexpected GroupVersion string: {wanted}"),
        };
        var root = group.Length == 0 ? $"api/{version}" : $"apis/{group}/{version}";
        var resource = $"{group}/{version}, Resource={type.Plural}";
        if ((await session.GetAsync("/openapi/v3", cancellationToken))["paths"]?[root] is null)
            throw new CommandException($"couldn't find resource for \"{resource}\"");
        if (arguments.GetValue(_output) is not Plaintext and var format) throw new CommandException($"unrecognized format: {format}");

        var document = new OpenApiDocument(await session.GetAsync($"/openapi/v3/{root}", cancellationToken));
        var kind = document.KindOf($"/{root}", type.Plural) ?? throw new CommandException($"GVR ({resource}) not found in OpenAPI schema");
        await Console.Out.WriteAsync(Explanation.Heading(kind), CancellationToken.None);
        await Console.Out.WriteAsync(new Explanation(document, isRecursive, maxDepth).Of(kind, fields), CancellationToken.None);
        return 0;
    }

    /// <summary>Splits <c>deployments.apps.spec.replicas</c> into a resource and fields. Only a plural can be followed by its group.
    /// </summary>
    private static (ResourceType Type, string[] Fields) Resolve(string word, ResourceCatalog catalog, bool mayNameGroup)
    {
        var path = FieldPath().Match(word);
        string[] names = [.. path.Groups["name"].Captures.Select(name => name.Value.Replace("\\", "", StringComparison.Ordinal))];
        if (names is [])
            throw new CommandException("invalid jsonpath syntax, first node must be field node");
        var type = catalog.Find(names[0]) ?? throw new CommandLineException($"the server doesn't have a resource type \"{names[0]}\"");
        if (path.Length < word.Length)
            throw new CommandException(
                $"invalid jsonpath syntax, {(mayNameGroup ? "first node must be field node" : "all nodes must be field nodes")}");
        var qualified = catalog.All.FirstOrDefault(t => $"{word}.".StartsWith($"{t.GroupResource}.", StringComparison.Ordinal));
        return mayNameGroup && qualified is not null
            ? (qualified, names[qualified.GroupResource.ToString().Split('.').Length..])
            : (type, names[1..]);
    }

    /// <summary>Names with dots between them, as in JSONPath: a backslash protects a dot in a name.</summary>
    [GeneratedRegex(@"^((?<name>(\\.|[^.\[\]{}@$, \\])+)(\.|$|(?=\[)))*", RegexOptions.ExplicitCapture)]
    private static partial Regex FieldPath();
}
