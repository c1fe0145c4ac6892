using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary><c>mk create rolebinding|clusterrolebinding</c>.</summary>
internal static class Bindings
{
    private const string Group = Roles.Group;

    public static Command Build(string kind)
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
            var isLocal = kind == "RoleBinding";
            if (!isLocal) Words.Required(arguments, clusterRole);
            var item = Generator.Object(Group + "/v1", kind, isLocal ? Generator.RequiredName(arguments, words) : words.Name(arguments));
            var own = arguments.GetValue(role) is [_, ..] name ? name : null;
            if (isLocal && (own is null) == string.IsNullOrEmpty(arguments.GetValue(clusterRole)))
                throw new CommandException("exactly one of clusterrole or role must be specified");
            item["roleRef"] = new JsonObject
            {
                ["apiGroup"] = Group,
                ["kind"] = own is null ? "ClusterRole" : "Role",
                ["name"] = own ?? arguments.GetValue(clusterRole),
            };

            // The names of users and groups can contain commas, as in CN=jo,O=shop. Those of service accounts cannot.
            item["subjects"] = new JsonArray(
            [
                .. (arguments.GetValue(users) ?? []).Select(user => Subject("User", user)),
                .. (arguments.GetValue(groups) ?? []).Select(group => Subject("Group", group)),
                .. CommaLists.Split(arguments.GetValue(accounts)).Select(Account),
            ]);
            return item;
        }, kind.ToLowerInvariant() + ":");
    }

    private static JsonObject Subject(string kind, string name) => new() { ["apiGroup"] = Group, ["kind"] = kind, ["name"] = name };

    private static JsonObject Account(string text) => text.Split(':') is [{ Length: > 0 } ns, { Length: > 0 } name]
        ? new JsonObject { ["kind"] = "ServiceAccount", ["name"] = name, ["namespace"] = ns }
        : throw new CommandException("serviceaccount must be <namespace>:<name>");
}
