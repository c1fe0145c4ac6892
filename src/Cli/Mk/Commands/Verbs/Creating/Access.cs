using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Authentication;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary><c>mk create role|clusterrole|rolebinding|clusterrolebinding|token</c>.</summary>
internal static class Access
{
    private const string Group = "rbac.authorization.k8s.io";

    public static Command Role(string kind)
    {
        var verbs = new Option<string[]>("--verb")
        {
            Description = "verbs that apply to the resources, such as get,list",
            HelpName = "VERBS",
        };
        var resources = new Option<string[]>("--resource") { Description = "RESOURCE[.GROUP][/SUBRESOURCE]", HelpName = "RESOURCES" };
        var names = new Option<string[]>("--resource-name")
        {
            Description = "resource name that the rule applies to; can be repeated",
            HelpName = "NAMES",
        };
        var paths = new Option<string[]>("--non-resource-url")
        {
            Description = "partial URL that the rule applies to; can be repeated",
            HelpName = "PATHS",
        };
        var command = new Command(kind.ToLowerInvariant(), $"Create a {kind}.") { verbs, resources, names };
        if (kind == "ClusterRole") command.Options.Add(paths);
        return Generator.Of(command, Words.Argument("NAME", "name of the object"), (arguments, words) =>
        {
            var item = Generator.Object(Group + "/v1", kind, words.Name(arguments));
            var allowed = Parts(arguments.GetValue(verbs));
            if (allowed.Count == 0) throw new CommandException("at least one verb must be specified");
            var rules = new JsonArray();
            foreach (var group in Parts(arguments.GetValue(resources)).GroupBy(GroupOf))
            {
                var rule = new JsonObject
                {
                    ["apiGroups"] = new JsonArray(group.Key),
                    ["resources"] = List(group.Select(Plain)),
                    ["verbs"] = List(allowed),
                };
                if (Parts(arguments.GetValue(names)) is { Count: > 0 } only) rule["resourceNames"] = List(only);
                rules.Add((JsonNode)rule);
            }

            if (kind == "ClusterRole" && Parts(arguments.GetValue(paths)) is { Count: > 0 } urls)
                rules.Add((JsonNode)new JsonObject { ["nonResourceURLs"] = List(urls), ["verbs"] = List(allowed) });
            if (rules.Count == 0) throw new CommandException("at least one resource must be specified");
            item["rules"] = rules;
            return item;
        }, null);
    }

    public static Command Binding(string kind)
    {
        var clusterRole = new Option<string?>("--clusterrole")
        {
            Description = "ClusterRole that the binding references",
            HelpName = "NAME",
        };
        var role = new Option<string?>("--role") { Description = "Role that the binding references", HelpName = "NAME" };
        var users = new Option<string[]>("--user") { Description = "user to bind to the role; can be repeated", HelpName = "NAME" };
        var groups = new Option<string[]>("--group") { Description = "group to bind to the role; can be repeated", HelpName = "NAME" };
        var accounts =
            new Option<string[]>(
                "--serviceaccount")
            {
                Description = "service account to bind to the role, as NAMESPACE:NAME; can be repeated",
                HelpName = "ACCOUNT",
            };
        var command = new Command(kind.ToLowerInvariant(), $"Create a {kind}.") { clusterRole, users, groups, accounts };
        if (kind == "RoleBinding") command.Options.Add(role);
        return Generator.Of(command, Words.Argument("NAME", "name of the object"), (arguments, words) =>
        {
            var item = Generator.Object(Group + "/v1", kind, words.Name(arguments));
            var own = kind == "RoleBinding" ? arguments.GetValue(role) : null;
            if ((own is null) == (arguments.GetValue(clusterRole) is null))
                throw new CommandException(kind == "RoleBinding"
                    ? "exactly one of clusterrole or role must be specified"
                    : "exactly one clusterrole must be specified");
            item["roleRef"] = new JsonObject
            {
                ["apiGroup"] = Group,
                ["kind"] = own is null ? "ClusterRole" : "Role",
                ["name"] = own ?? arguments.GetValue(clusterRole),
            };
            var subjects = Parts(arguments.GetValue(users))
                .Select(u => Subject("User", u))
                .Concat(Parts(arguments.GetValue(groups)).Select(g => Subject("Group", g)))
                .Concat(Parts(arguments.GetValue(accounts)).Select(Account)).ToArray<JsonNode>();
            if (subjects.Length > 0) item["subjects"] = new JsonArray(subjects);
            return item;
        }, null);
    }

    public static Command Token()
    {
        var name = Words.Argument("SERVICE_ACCOUNT_NAME", "the service account");
        var audiences = new Option<string[]>("--audience")
        {
            Description = "audience of the requested token; can be repeated",
            HelpName = "NAME",
        };
        var duration = new Option<string?>("--duration") { Description = "requested lifetime of the token, such as 1h", HelpName = "TIME" };
        var boundKind =
            new Option<string?>("--bound-object-kind")
            {
                Description = "kind of the object that the token is bound to: Pod, Secret or Node",
            };
        var boundName = new Option<string?>("--bound-object-name") { Description = "name of the object that the token is bound to" };
        var output = OutputOption.Create();
        return new Connection().Verb(
            new Command("token", "Request a service account token") { name, audiences, duration, boundKind, boundName, output },
            async (session, arguments, cancellation) =>
            {
                var account = Words.Of(arguments, name).Name(arguments);
                var spec = new JsonObject
                {
                    ["audiences"] = Parts(arguments.GetValue(audiences)) is { Count: > 0 } wanted
                    ? List(wanted)
                    : null
                };
                if (arguments.GetValue(duration) is { } text) spec["expirationSeconds"] = (long)ShortDuration.Parse(text).TotalSeconds;
                if (arguments.GetValue(boundKind) is { } kind)
                    spec["boundObjectRef"] = new JsonObject
                    {
                        ["apiVersion"] = "v1",
                        ["kind"] = kind,
                        ["name"] = arguments.GetValue(boundName),
                    };
                var request = new JsonObject { ["apiVersion"] = "authentication.k8s.io/v1", ["kind"] = "TokenRequest", ["spec"] = spec };
                try
                {
                    var answer = await session.SendAsync(HttpMethod.Post,
                        ApiPath.Of<ServiceAccount>(session.Namespace, account, "token"), request, null, cancellation);
                    await Console.Out.WriteAsync(arguments.GetValue(output) is { } format
                        ? OutputOption.Format(format, answer, _ => throw new CommandException("a token has no name"))
                        : ApiJson.FromDocument<TokenRequest>(answer).Status?.Token + "\n");
                    return 0;
                }
                catch (StatusException e)
                {
                    throw new CommandException("failed to create token: " + e.Status.Message);
                }
            });
    }

    private static IReadOnlyList<string> Parts(string[]? values) =>
        [.. (values ?? []).SelectMany(v => v.Split(',', StringSplitOptions.RemoveEmptyEntries))];

    private static JsonArray List(IEnumerable<string> values) => new([.. values.Select(v => (JsonNode)v)]);

    private static string GroupOf(string resource) => resource.Split('/')[0].Split('.', 2) is [_, var group] ? group : "";

    private static string Plain(string resource) =>
        resource.Split('/', 2) is [var type, var sub] ? $"{type.Split('.')[0]}/{sub}" : resource.Split('.')[0];

    private static JsonObject Subject(string kind, string name) => new() { ["apiGroup"] = Group, ["kind"] = kind, ["name"] = name };

    private static JsonObject Account(string text) => text.Split(':') is [{ Length: > 0 } ns, { Length: > 0 } name]
        ? new JsonObject { ["kind"] = "ServiceAccount", ["name"] = name, ["namespace"] = ns }
        : throw new CommandException("serviceaccount must be <namespace>:<name>");
}
