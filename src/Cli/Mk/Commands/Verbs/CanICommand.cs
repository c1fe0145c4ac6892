using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Types.Authorization;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk auth can-i</c>: whether an action is allowed, or a list of all that are.</summary>
public sealed class CanICommand
{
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
        if (arguments.GetValue(_list)) return await ListAsync(session, arguments, cancellationToken);
        var given = arguments.GetValue(_words)!;
        if (given.Length is < 2 or > 3)
            throw Words.Mistake(arguments, "you must specify two arguments: verb resource or verb resource/resourceName.");
        var spec = await SpecAsync(session, given, arguments, cancellationToken);
        var review = new SelfSubjectAccessReview { ApiVersion = "authorization.k8s.io/v1", Kind = "SelfSubjectAccessReview", Spec = spec };
        var answer = await session.CreateAsync(ApiPath.Of<SelfSubjectAccessReview>(), review, cancellationToken);
        var allowed = answer.Status?.Allowed == true;
        if (!arguments.GetValue(_quiet)) await Console.Out.WriteLineAsync(allowed ? "yes" : "no");
        return allowed ? 0 : 1;
    }

    private async Task<int> ListAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var review = new SelfSubjectRulesReview
        {
            ApiVersion = "authorization.k8s.io/v1",
            Kind = "SelfSubjectRulesReview",
            Spec = new SelfSubjectRulesReviewSpec { Namespace = session.Namespace },
        };
        var answer = await session.CreateAsync(ApiPath.Of<SelfSubjectRulesReview>(), review, cancellationToken);
        var resources =
            from rule in answer.Status?.ResourceRules ?? []
            from resource in rule.Resources ?? []
            from api in (rule.ApiGroups ?? []).DefaultIfEmpty("")
            select new[] { Named(resource, api), "[]", Bracketed(rule.ResourceNames), Bracketed(rule.Verbs) };
        var urls =
            from rule in answer.Status?.NonResourceRules ?? []
            from url in rule.NonResourceURLs ?? []
            select new[] { "", $"[{url}]", "[]", Bracketed(rule.Verbs) };
        string[][] rows = [.. resources.OrderBy(r => r[0], StringComparer.Ordinal), .. urls];
        await Console.Out.WriteAsync(
            TextTable.Format(["Resources", "Non-Resource URLs", "Resource Names", "Verbs"], rows,
                withHeader: !arguments.GetValue(_noHeaders)));
        return 0;
    }

    private static string Named(string resource, string group) =>
        group.Length == 0 ? resource : resource.Split('/', 2) is [var type, var sub] ? $"{type}.{group}/{sub}" : $"{resource}.{group}";

    private static string Bracketed(IEnumerable<string>? values) => $"[{string.Join(' ', values ?? [])}]";

    private async Task<SelfSubjectAccessReviewSpec> SpecAsync(ApiSession session, string[] given, ParseResult arguments,
        CancellationToken cancellationToken)
    {
        if (given[1].StartsWith('/'))
            return new() { NonResourceAttributes = new NonResourceAttributes { Verb = given[0], Path = given[1] } };
        var catalog = await ResourceCatalog.ReadAsync(session, cancellationToken);
        var parts = given[1].Split('/', 2);
        var type = parts[0] == "*" ? null : catalog.Find(parts[0]);
        if (type is null && parts[0] != "*")
            await Console.Error.WriteLineAsync($"Warning: the server doesn't have a resource type '{parts[0]}'\n");
        if (type is { Namespaced: false })
            await Console.Error.WriteLineAsync(
                $"Warning: resource '{type.Plural}' is not namespace scoped{(type.Group.Length == 0 ? "" : $" in group '{type.Group}'")}\n");
        return new()
        {
            ResourceAttributes = new ResourceAttributes
            {
                Verb = given[0],
                Group = type?.Group ?? (parts[0] == "*" ? "*" : ""),
                Resource = type?.Plural ?? parts[0],
                Subresource = arguments.GetValue(_subresource) ?? "",
                Namespace = type?.Namespaced == false || arguments.GetValue(_everywhere) ? "" : session.Namespace,
                Name = parts.Length > 1 ? parts[1] : given.Length > 2 ? given[2] : "",
            },
        };
    }
}
