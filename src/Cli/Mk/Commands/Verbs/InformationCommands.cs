using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Authentication;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk api-resources</c>, <c>mk api-versions</c>, <c>mk auth</c>.</summary>
public static class InformationCommands
{
    public static Command ApiResources()
    {
        var namespaced = new ModeOption("--namespaced", "limit to namespaced (true) or non-namespaced (false) resources", "true", "false")
        {
            HelpName = "true|false",
        };
        var group = new Option<string?>("--api-group") { Description = "limit to resources in the specified API group" };
        var verbs = new Option<string[]>("--verbs")
        {
            Description = "limit to resources that support the specified verbs",
            HelpName = "VERBS",
        };
        var categories = new Option<string[]>("--categories")
        {
            Description = "limit to resources that belong to the specified categories",
            HelpName = "NAMES",
        };
        var output = new Option<string?>("--output", "-o") { Description = "output format: wide|name", HelpName = "FORMAT" };
        output.CompletionSources.Add("wide", "name");
        var noHeaders = new Option<bool>("--no-headers") { Description = "do not print headers" };
        var command = new Command("api-resources", "Print the supported API resources on the server")
        {
            namespaced, group, verbs, categories, output, noHeaders,
        };
        return new Connection().Verb(command, async (session, arguments, cancellation) =>
        {
            var format = arguments.GetValue(output);
            if (format is not (null or "" or "wide" or "name"))
            {
                throw new CommandException(
                    $"unable to match a printer suitable for the output format \"{format}\", allowed formats are: json,kyaml,name,wide,yaml");
            }

            var scope = namespaced.Read(arguments);
            if (scope is not (null or "true" or "false"))
                throw Words.Mistake(arguments, $"invalid argument \"{scope}\" for \"--namespaced\" flag: must be true or false");
            var catalog = await ResourceCatalog.ReadAsync(session, cancellation);
            // The preferred version of a group comes first.
            var chosen = catalog.All.DistinctBy(r => r.GroupResource)
                .OrderBy(r => r.Group, StringComparer.Ordinal).ThenBy(r => r.Plural, StringComparer.Ordinal)
                .Where(r => scope is null || r.Namespaced == (scope == "true"))
                .Where(r => arguments.GetValue(group) is not { } wanted || r.Group == wanted)
                .Where(r => CommaLists.Split(arguments.GetValue(verbs)).All(r.Verbs.Contains)
                    && CommaLists.Split(arguments.GetValue(categories)).All(r.Categories.Contains)).ToList();
            if (format == "name")
            {
                foreach (var resource in chosen) await Console.Out.WriteLineAsync(resource.GroupResource.ToString(),
                    CancellationToken.None);
                return 0;
            }

            string[] more = format == "wide" ? ["VERBS", "CATEGORIES"] : [];
            var rows = chosen.Select(
                r => (string[])[r.Plural, string.Join(',', r.ShortNames), r.ApiVersion, r.Namespaced ? "true" : "false", r.Kind,
                    .. format == "wide"
                        ? [string.Join(',', r.Verbs.Order(StringComparer.Ordinal)), string.Join(',', r.Categories)]
                        : Array.Empty<string>()]);
            await Console.Out.WriteAsync(
                TextTable.LikeKubectl(["NAME", "SHORTNAMES", "APIVERSION", "NAMESPACED", "KIND", .. more], rows,
                    withHeader: !arguments.GetValue(noHeaders)), CancellationToken.None);
            return 0;
        });
    }

    public static Command ApiVersions() =>
        new Connection().Verb(
            new Command("api-versions", "Print the supported API versions on the server, in the form of \"group/version\""),
            async (session, _, cancellation) =>
            {
                var catalog = await ResourceCatalog.ReadAsync(session, cancellation);
                foreach (var version in catalog.All.Select(r => r.ApiVersion).Distinct().Order(StringComparer.Ordinal))
                    await Console.Out.WriteLineAsync(version, CancellationToken.None);
                return 0;
            });

    public static Command Auth() => new("auth", "Inspect authorization") { WhoAmI(), CanICommand.Build() };

    private static Command WhoAmI()
    {
        var write = new WriteFlags(defaultManager: null) { HasDryRun = false };
        return write.Verb(new Command("whoami", "Check self subject attributes"),
            async (session, arguments, cancellation) =>
            {
                var review = new JsonObject { ["apiVersion"] = "authentication.k8s.io/v1", ["kind"] = "SelfSubjectReview" };
                var answer = await session.SendAsync(HttpMethod.Post, ApiPath.Of<SelfSubjectReview>(), review, null, cancellation);
                if (write.HasFormat(arguments))
                {
                    if (write.Format(arguments) == "name") answer["metadata"] = new JsonObject { ["name"] = "<unknown>" };
                    await write.PrintAsync(arguments, BuiltInResources.Of<SelfSubjectReview>(), answer, "");
                    return 0;
                }

                var user = ApiJson.FromDocument<SelfSubjectReview>(answer).Status?.UserInfo;
                List<string[]> rows = [["Username", user?.Username ?? ""]];
                if (user?.Uid is { Length: > 0 } uid) rows.Add(["UID", uid]);
                if (user?.Groups is [_, ..] groups) rows.Add(["Groups", $"[{string.Join(' ', groups)}]"]);
                rows.AddRange(
                    (user?.Extra
                        ?? new Dictionary<string, IReadOnlyList<string>>()).OrderBy(e => e.Key, StringComparer.Ordinal).Select(
                            e => new[] { $"Extra: {e.Key}", $"[{string.Join(' ', e.Value)}]" }));
                await Console.Out.WriteAsync(TextTable.Format(["ATTRIBUTE", "VALUE"], rows), CancellationToken.None);
                return 0;
            });
    }
}
