using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Types.Authorization;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk auth can-i</c>: whether an action is allowed, or a list of all that are.</summary>
public sealed class CanICommand
{
    private static readonly string[] PathVerbs = ["*", "get", "post", "put", "delete", "patch", "head", "options"];

    private static readonly string[] ResourceVerbs =
    [
        "*", "get", "list", "watch", "create", "update", "patch", "delete", "deletecollection",
        "use", "bind", "escalate", "impersonate", "approve", "sign", "attest",
    ];

    private readonly Argument<string[]> _words = Words.Argument("VERB", "VERB TYPE[/NAME] or VERB /path");
    private readonly Option<string?> _subresource = new("--subresource") { Description = "subresource such as log or scale" };
    private readonly Option<bool> _quiet = new("--quiet", "-q") { Description = "suppress output and only return the exit code" };
    private readonly Option<bool> _list = new("--list") { Description = "print all allowed actions" };
    private readonly Option<bool> _everywhere = new("--all-namespaces", "-A") { Description = "check the action in all namespaces" };
    private readonly Option<bool> _noHeaders = new("--no-headers") { Description = "with --list, do not print headers" };

    public static Command Build()
    {
        var canI = new CanICommand();
        var command = new Command("can-i", "Check whether an action is allowed")
        {
            canI._words, canI._subresource, canI._quiet, canI._list, canI._everywhere, canI._noHeaders,
        };
        return new Connection().Verb(command, canI.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var given = arguments.GetValue(_words) ?? [];
        if (arguments.GetValue(_list)) return await ListAsync(session, given, arguments, cancellationToken);
        if (given.Length is < 2 or > 3 || (given.Length == 3 && given[1].Contains('/', StringComparison.Ordinal)))
        {
            throw new CommandException(
                "you must specify two arguments: verb resource or verb resource/resourceName.\nSee 'mk auth can-i -h' for help and examples.");
        }

        var spec = given[1].StartsWith('/')
            ? PathSpec(given, arguments)
            : ResourceSpec(session, await ResourceCatalog.ReadAsync(session, cancellationToken), given, arguments);
        if (arguments.GetValue(_noHeaders)) throw new CommandException("--no-headers cannot be set without --list specified");
        var review = new SelfSubjectAccessReview { ApiVersion = "authorization.k8s.io/v1", Kind = "SelfSubjectAccessReview", Spec = spec };
        var status = (await session.CreateAsync(ApiPath.Of<SelfSubjectAccessReview>(), review, cancellationToken)).Status;
        var allowed = status?.Allowed == true;
        string?[] answer = allowed ? ["yes"] : ["no", status?.Reason, status?.EvaluationError];
        if (!arguments.GetValue(_quiet)) await Console.Out.WriteLineAsync(string.Join(" - ", answer.Where(a => !string.IsNullOrEmpty(a))),
            CancellationToken.None);
        return allowed ? 0 : 1;
    }

    private async Task<int> ListAsync(ApiSession session, string[] given, ParseResult arguments, CancellationToken cancellationToken)
    {
        if (given.Length > 0) throw new CommandException("list option must be specified with no arguments");
        if (arguments.GetValue(_quiet) || arguments.GetValue(_everywhere) || arguments.GetValue(_subresource) is [_, ..])
            throw new CommandException("list option can't be specified with neither quiet, all-namespaces nor subresource options");
        var review = new SelfSubjectRulesReview
        {
            ApiVersion = "authorization.k8s.io/v1",
            Kind = "SelfSubjectRulesReview",
            Spec = new SelfSubjectRulesReviewSpec { Namespace = session.Namespace },
        };
        var status = (await session.CreateAsync(ApiPath.Of<SelfSubjectRulesReview>(), review, cancellationToken)).Status;
        if (status?.Incomplete == true)
            await Console.Error.WriteLineAsync($"Warning: the list may be incomplete: {status.EvaluationError}", CancellationToken.None);
        var resources =
            from rule in status?.ResourceRules ?? []
            from api in rule.ApiGroups ?? []
            from resource in rule.Resources ?? []
            from verb in rule.Verbs ?? []
            from name in (rule.ResourceNames ?? []).DefaultIfEmpty("")
            group verb by (api, resource, name) into verbs
            select new Row($"[{string.Join(' ', verbs.Distinct())}]", verbs.Key.api, verbs.Key.resource, $"[{verbs.Key.name}]", "[]");
        var urls =
            from rule in status?.NonResourceRules ?? []
            from url in rule.NonResourceURLs ?? []
            from verb in rule.Verbs ?? []
            select new Row($"[{verb}]", "", "", "[]", $"[{url}]");
        var rows = resources.Concat(urls).OrderBy(row => row.Order, StringComparer.Ordinal).Select(row => row.Cells);
        await Console.Out.WriteAsync(
            TextTable.LikeKubectl(["Resources", "Non-Resource URLs", "Resource Names", "Verbs"], rows, !arguments.GetValue(_noHeaders)),
            CancellationToken.None);
        return 0;
    }

    private SelfSubjectAccessReviewSpec PathSpec(string[] given, ParseResult arguments)
    {
        if (arguments.GetValue(_subresource) is [_, ..]) throw new CommandException("--subresource can not be used with NonResourceURL");
        if (!PathVerbs.Contains(given[0])) Warn($"verb '{given[0]}' is not a known verb");
        return new() { NonResourceAttributes = new NonResourceAttributes { Verb = given[0], Path = given[1] } };
    }

    private SelfSubjectAccessReviewSpec ResourceSpec(ApiSession session, ResourceCatalog catalog, string[] given, ParseResult arguments)
    {
        var parts = given[1].Split('/', 2);
        var (word, isEverywhere) = (parts[0].ToLowerInvariant(), arguments.GetValue(_everywhere));
        var type = catalog.Find(word);
        if (type is null && word is not ("*" or "users" or "groups"))
            Warn($"the server doesn't have a resource type '{word.Split('.')[0]}'{InGroup(word.Split('.', 2).ElementAtOrDefault(1))}");
        if (type is { Namespaced: false } && !isEverywhere) Warn($"resource '{type.Plural}' is not namespace scoped{InGroup(type.Group)}");
        if (!ResourceVerbs.Contains(given[0]) && word.Length > 0 && !isEverywhere) Warn($"verb '{given[0]}' is not a known verb");
        return new()
        {
            ResourceAttributes = new ResourceAttributes
            {
                Verb = given[0],
                Group = type?.Group is [_, ..] group ? group : null,
                Resource = type?.Plural ?? parts[0],
                Subresource = arguments.GetValue(_subresource),
                Namespace = isEverywhere ? null : session.Namespace,
                Name = parts.ElementAtOrDefault(1) ?? given.ElementAtOrDefault(2),
            },
        };
    }

    private static string InGroup(string? group) => string.IsNullOrEmpty(group) ? "" : $" in group '{group}'";

    private static void Warn(string text) => Console.Error.WriteLine($"Warning: {text}\n");

    /// <summary>All verbs for one resource and name, or one verb for a URL.</summary>
    private sealed record Row(string Verbs, string Group, string Resource, string Name, string Url)
    {
        public string Order => $"{Verbs}[{Group}][{Resource}]{Name}{Url}";

        public string[] Cells => [Group.Length == 0 ? Resource : WithGroup, Url, Name, Verbs];

        private string WithGroup => Resource.Split('/', 2) is [var type, var sub] ? $"{type}.{Group}/{sub}" : $"{Resource}.{Group}";
    }
}
