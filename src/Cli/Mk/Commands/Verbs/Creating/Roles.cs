using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary><c>mk create role|clusterrole</c>.</summary>
internal sealed class Roles(string kind)
{
    public const string Group = "rbac.authorization.k8s.io";

    private static readonly string[] UsualVerbs =
        ["*", "get", "list", "watch", "create", "update", "patch", "delete", "deletecollection", "proxy"];

    private static readonly string[] PathVerbs = ["*", "get", "post", "put", "delete", "patch", "head", "options"];

    /// <summary>Verbs that apply only to certain resources, some of which discovery does not list.</summary>
    private static readonly Dictionary<string, (string Group, string Resource)[]> SpecialVerbs = new()
    {
        ["use"] = [("policy", "podsecuritypolicies"), ("extensions", "podsecuritypolicies")],
        ["bind"] = [(Group, "roles"), (Group, "clusterroles")],
        ["escalate"] = [(Group, "roles"), (Group, "clusterroles")],
        ["impersonate"] = [("", "users"), ("", "groups"), ("", "serviceaccounts"), ("authentication.k8s.io", "userextras")],
    };

    private readonly Option<string[]> _verbs = new("--verb")
    {
        Description = "verbs that apply to the resources, such as get,list",
        HelpName = "VERBS",
    };
    private readonly Option<string[]> _resources = new("--resource")
    {
        Description = "RESOURCE[.GROUP][/SUBRESOURCE]",
        HelpName = "RESOURCES",
    };
    private readonly Option<string[]> _names = new("--resource-name")
    {
        Description = "resource name that the rule applies to; can be repeated",
        HelpName = "NAME",
    };
    private readonly Option<string[]> _paths = new("--non-resource-url")
    {
        Description = "partial URL that the rule applies to; can be repeated",
        HelpName = "PATHS",
    };

    public static Command Build(string kind)
    {
        var roles = new Roles(kind);
        var command = new Command(kind.ToLowerInvariant(), $"Create a {kind}.") { roles._verbs, roles._resources, roles._names };
        if (kind == "ClusterRole") command.Options.Add(roles._paths);
        return Generator.Of(command, Words.Argument("NAME", "name of the object"), roles.BuildAsync, null);
    }

    private async Task<JsonObject> BuildAsync(ApiSession session, ParseResult arguments, Words words, CancellationToken cancellationToken)
    {
        List<string> Listed(Option<string[]> option) => [.. CommaLists.Split(arguments.GetValue(option)).Distinct()];
        var item = Generator.Object(Group + "/v1", kind, Generator.RequiredName(arguments, words));
        var (verbs, resources, paths) = (Listed(_verbs), Listed(_resources), Listed(_paths));
        if (verbs.Contains("*")) verbs = ["*"];
        if (resources.Contains("*")) resources = ["*"];
        if (verbs.Count == 0) throw new CommandException("at least one verb must be specified");
        if (resources.Count + paths.Count == 0)
        {
            throw new CommandException(
                kind == "Role" ? "at least one resource must be specified" : "one of resource or nonResourceURL must be specified");
        }

        var rules = resources.Count == 0 ? [] : ResourceRules(await ResourceCatalog.ReadAsync(session, cancellationToken), verbs, resources,
            [.. (arguments.GetValue(_names) ?? []).Distinct()]);
        if (paths.Count > 0) rules.Add(PathRule(verbs, paths));
        item["rules"] = new JsonArray([.. rules]);
        return item;
    }

    /// <summary>One rule for each API group.</summary>
    private static List<JsonObject> ResourceRules(ResourceCatalog catalog, List<string> verbs, List<string> resources, List<string> names)
    {
        foreach (var verb in verbs.Except(UsualVerbs).Except(SpecialVerbs.Keys))
            Console.Error.WriteLine($"Warning: '{verb}' is not a standard resource verb");
        return
        [
            .. resources.Select(word => Resolve(catalog, verbs, word)).Distinct().GroupBy(r => r.Group, r => r.Resource)
                .OrderBy(group => group.Key, StringComparer.Ordinal).Select(group => new JsonObject
                {
                    ["apiGroups"] = Generator.List([group.Key]),
                    ["resources"] = Generator.List(group),
                    ["resourceNames"] = Generator.List(names),
                    ["verbs"] = Generator.List(verbs),
                }),
        ];
    }

    /// <summary>A rule matches only the plural name in its own group, so any other spelling would grant nothing.</summary>
    private static (string Group, string Resource) Resolve(ResourceCatalog catalog, List<string> verbs, string word)
    {
        var (type, subresource) = word.Split('/', 2) is [var before, var after] ? (before, after) : (word, "");
        var (resource, group) = type.Split('.', 2) is [var name, var rest] ? (name, rest) : (type, "");
        if (resource.Length == 0) throw new CommandException("resource must be specified if apiGroup/subresource specified");
        if (resource != "*")
        {
            var served = catalog.Find(type);
            if (served is not null) (group, resource) = (served.Group, served.Plural);
            var special = verbs.Where(SpecialVerbs.ContainsKey).ToList();
            if (special.Find(verb => !SpecialVerbs[verb].Contains((group, resource))) is { } misfit)
                throw new CommandException($"can not perform '{misfit}' on '{resource}' in group '{group}'");
            if (served is null && special.Count == 0)
            {
                throw new CommandLineException(
                    $"the server doesn't have a resource type \"{resource}\"{(group.Length == 0 ? "" : $" in group \"{group}\"")}");
            }
        }

        return (group, subresource.Length == 0 ? resource : $"{resource}/{subresource}");
    }

    private static JsonObject PathRule(List<string> verbs, List<string> paths)
    {
        if (verbs.Except(PathVerbs).FirstOrDefault() is { } verb) throw new CommandException($"invalid verb: '{verb}' for nonResourceURL");
        foreach (var path in paths.Where(path => path != "*"))
        {
            if (!path.StartsWith('/')) throw new CommandException("nonResourceURL should start with /");
            if (path[..^1].Contains('*', StringComparison.Ordinal))
                throw new CommandException("nonResourceURL only supports wildcard matches when '*' is at the end");
        }

        return new JsonObject { ["nonResourceURLs"] = Generator.List(paths), ["verbs"] = Generator.List(verbs) };
    }
}
