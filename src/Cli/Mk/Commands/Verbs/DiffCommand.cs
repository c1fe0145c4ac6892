using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Verbs.Diffing;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.History;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk diff</c>: what has changed since a moment that the store still has. With <c>-f</c>, <see cref="ManifestDiff"/>.
/// </summary>
public sealed class DiffCommand(TimeProvider time)
{
    /// <summary>The exit code for every error, because 1 means that something has changed.</summary>
    private const int Failure = 2;

    /// <summary>These change all the time, so they are compared only if the user names them.</summary>
    private static readonly string[] Noisy = ["events", "leases"];

    private readonly Argument<string[]> _words = Words.Argument("RESOURCE",
        "with --from: TYPE [NAME...], TYPE/NAME... or TYPE,TYPE (default: all types except events and leases; with -n, only namespaced)");
    private readonly Option<string> _from = new("--from") { Description = Moment.Help, HelpName = "WHEN" };
    private readonly Option<string?> _to = new("--to") { Description = "the moment to compare with (default: now)", HelpName = "WHEN" };
    private readonly Option<bool> _everywhere = new("--all-namespaces", "-A") { Description = "compare the objects of all namespaces" };
    private readonly Option<string?> _labels =
        new("--selector", "-l") { Description = "labels that an object must have in its file or at either moment, such as app=web" };
    private readonly Option<bool> _summary = new("--summary") { Description = "with --from, only list the objects that differ" };
    private readonly ManifestDiff _files = new();
    private int _failures;

    public static Command Build(TimeProvider time)
    {
        var diff = new DiffCommand(time);
        var command = new CommandWithFailureCode("diff", Failure,
            "Show what applying a file would change, or how two moments differ; the exit code is 1 for differences, 2 for errors")
        {
            diff._words, diff._from, diff._to, diff._everywhere, diff._labels, diff._summary,
        };
        var forFiles = diff._files.AddTo(command);
        return new Connection().Verb(command,
            (session, arguments, cancellation) => diff.RunAsync(session, arguments, forFiles, cancellation));
    }

    private Task<int> RunAsync(ApiSession session, ParseResult arguments, IReadOnlyList<Option> forFiles,
        CancellationToken cancellationToken)
    {
        bool Given(Option option) => arguments.GetResult(option) is { Implicit: false };
        var hasFiles = _files.Given(arguments);
        if (!hasFiles && !Given(_from)) throw new CommandException("must specify one of -f and --from");
        if ((hasFiles ? [_from, _to, _everywhere, _summary] : forFiles).FirstOrDefault(Given) is { } other)
            throw new CommandException($"{other.Name} cannot be used with {(hasFiles ? "-f" : "--from")}");
        if (!hasFiles) return CompareMomentsAsync(session, arguments, cancellationToken);
        return arguments.GetValue(_words) is [_, ..] words
            ? throw Words.Mistake(arguments, $"Unexpected args: [{string.Join(' ', words)}]")
            : _files.RunAsync(session, arguments, arguments.GetValue(_labels), cancellationToken);
    }

    private async Task<int> CompareMomentsAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var catalog = await ResourceCatalog.ReadAsync(session, cancellationToken, Moment.DeletedTypeHint);
        var targets = Targets(session, catalog, arguments).ToList();
        var selector = SelectorOf(arguments.GetValue(_labels));
        var isOfAllTypes = arguments.GetValue(_words) is not { Length: > 0 };
        var from = await Moment.FindAsync(session, arguments.GetRequiredValue(_from), time, cancellationToken);
        var to = arguments.GetValue(_to) is { } text
            ? await Moment.FindAsync(session, text, time, cancellationToken)
            : await Moment.NowAsync(session, cancellationToken);
        if (from.Revision > to.Revision) throw new CommandException($"--from must not be later than --to: {from} is after {to}");
        var ns = arguments.GetValue(_everywhere) ? null : session.Namespace;
        List<(string Name, ObjectDiff Diff)> changes = [];
        foreach (var target in targets)
            changes.AddRange((await CompareAsync(session, target, ns, (from, to), isOfAllTypes, cancellationToken))
                .Where(diff => diff.Matches(selector))
                .Select(diff => (target.Type.Named(diff.Name), diff)));

        if (_failures > 0 && _failures == targets.Count) return Failure;
        if (isOfAllTypes)
            await SkipDeletedTypesAsync(session, catalog, [from, to], targets.All(t => t.Type.Namespaced), cancellationToken);
        await Console.Error.WriteLineAsync(changes.Count > 0 ? $"From {from} to {to}:"
            : _failures > 0 ? $"The comparison is incomplete. Apart from the errors above, nothing differs{Scope(targets, ns)}."
            : $"No changes{Scope(targets, ns)} from {from} to {to}.", CancellationToken.None);
        if (changes.Count == 0) return _failures > 0 ? Failure : 0;
        await Console.Out.WriteAsync(arguments.GetValue(_summary)
            ? TextTable.Format(["NAMESPACE", "NAME", "CHANGE"], changes.Select(c => new[] { c.Diff.Namespace, c.Name, c.Diff.Change }))
            : string.Concat(changes.Select(c => c.Diff.Unified($"{Title(c)}\t{from}", $"{Title(c)}\t{to}"))), CancellationToken.None);
        return _failures > 0 ? Failure : 1;
    }

    private static string Scope(List<ResourceTarget> targets, string? ns) => ns is null || !targets.Any(t => t.Type.Namespaced) ? ""
        : $" in {ns} namespace{(targets.All(t => t.Type.Namespaced) ? "" : " or in cluster-scoped objects")}";

    /// <summary>The objects of a type that was served at one of the moments, but is not served now, cannot be read.</summary>
    private async Task SkipDeletedTypesAsync(ApiSession session, ResourceCatalog catalog, Moment[] moments, bool isOnlyNamespaced,
        CancellationToken cancellationToken)
    {
        List<CustomResourceDefinition> definitions = [];
        try
        {
            foreach (var moment in moments)
                definitions.AddRange(ApiJson.FromDocument<CustomResourceDefinitionList>(
                    await moment.ListAsync(session, ApiPath.Of<CustomResourceDefinition>(), cancellationToken)).Items);
        }
        catch (StatusException e)
        {
            // Tenants cannot list definitions, but can still compare their own objects.
            if (!e.IsForbidden) await SkipAsync($"error: cannot look for deleted types: {e.Message}");
        }

        var served = definitions
            .Where(d => d.Status?.Conditions?.Any(c => c is { Type: "Established", Status: "True" }) == true)
            .Where(d => d.Spec?.Versions.Any(v => v.Served) == true && !(isOnlyNamespaced && d.Spec.Scope == "Cluster"));
        foreach (var name in served.Select(d => d.Name).Distinct().Where(n => catalog.Find(n) is null))
            await SkipAsync($"error: {name} are not served, so they are not compared. {Moment.DeletedTypeHint}");
    }

    private static Selector SelectorOf(string? text)
    {
        try
        {
            return Selector.Parse(text);
        }
        catch (FormatException e)
        {
            throw new CommandException(e.Message);
        }
    }

    private static string Title((string Name, ObjectDiff Diff) change) => $"{change.Diff.Namespace}/{change.Name}".TrimStart('/');

    /// <summary>A kind that cannot be watched, such as metrics, has no history.</summary>
    private IEnumerable<ResourceTarget> Targets(ApiSession session, ResourceCatalog catalog, ParseResult arguments) =>
        arguments.GetValue(_words) is { Length: > 0 } words
            ? ResourceArguments.Parse(words, catalog)
            : catalog.All.Where(t => t.Verbs.Contains("watch") && !Noisy.Contains(t.Plural)).DistinctBy(t => (t.Group, t.Plural))
                .Where(t => t.Namespaced || !session.NamespaceIsNamed || arguments.GetValue(_everywhere))
                .Select(t => new ResourceTarget(t, null));

    private async Task<IEnumerable<ObjectDiff>> CompareAsync(ApiSession session, ResourceTarget target, string? ns,
        (Moment From, Moment To) span, bool isOfAllTypes, CancellationToken cancellationToken)
    {
        var path = Moment.PathOf(target, ns);
        try
        {
            session.DiscardsWarnings = isOfAllTypes; // the user has not asked for deprecated types
            var before = OutputOption.Items(await span.From.ListAsync(session, path, cancellationToken));
            session.DiscardsWarnings = false; // the present may be stale, and the server warns about that
            var after = OutputOption.Items(await span.To.ListAsync(session, path, cancellationToken));
            if (target.Name is { } name && before.Count + after.Count == 0) throw ApiErrors.NotFound(target.Type.GroupResource, name);
            return ObjectDiff.Between(before, after, areSecrets: target.Type is { Group: "", Kind: "Secret" });
        }
        // If a built-in type does not have the revision, the other types would only repeat the error.
        catch (StatusException e) when (target.Type.Schema is null || !(e.IsExpired || e.IsTimeout))
        {
            return await SkipAsync(ErrorText.Of(e, e.IsForbidden || e.IsNotFound ? "" : $"cannot list {target.Type.GroupResource}: "));
        }
        catch (HttpRequestException e) when (target.Type.Schema is null && e.InnerException is TimeoutException)
        {
            return await SkipAsync($"error: {e.Message}"); // a conversion webhook may hang
        }
    }

    private async Task<IEnumerable<ObjectDiff>> SkipAsync(string error)
    {
        await Console.Error.WriteLineAsync(error);
        _failures++;
        return [];
    }
}
