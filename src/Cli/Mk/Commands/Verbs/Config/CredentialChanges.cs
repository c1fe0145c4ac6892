using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using static MiniKube.Machinery.Api.KubeConfigs.KubeConfigDocument;

namespace MiniKube.Cli.Mk.Commands.Verbs.Config;

/// <summary><c>mk config set-credentials</c>.</summary>
internal sealed class CredentialChanges
{
    private readonly Option<string?> _certificate = ConfigAction.Text("--client-certificate", "path to the client certificate file");
    private readonly Option<string?> _key = ConfigAction.Text("--client-key", "path to the client key file");
    private readonly Option<bool> _embed = ConfigAction.Flag("--embed-certs", "store the certificate and key instead of their paths");
    private readonly Option<string?> _token = ConfigAction.Text("--token", "bearer token");
    private readonly Option<string?> _username = ConfigAction.Text("--username", "user name for basic authentication");
    private readonly Option<string?> _password = ConfigAction.Text("--password", "password for basic authentication");
    private readonly Option<string?> _provider = ConfigAction.Text("--auth-provider", "name of the auth provider");
    private readonly Option<string[]> _settings = new("--auth-provider-arg") { Description = "KEY=VALUE for the auth provider, or KEY-" };
    private readonly Option<string?> _command = ConfigAction.Text("--exec-command", "command of the credential plugin");
    private readonly Option<string?> _version = ConfigAction.Text("--exec-api-version", "API version of the credential plugin");
    private readonly Option<string?> _mode = ConfigAction.Text("--exec-interactive-mode", "Never, IfAvailable or Always");
    private readonly Option<bool> _clusterInfo = ConfigAction.Flag("--exec-provide-cluster-info", "tell the plugin about the cluster");
    private readonly Option<string[]> _arguments = new("--exec-arg") { Description = "argument of the credential plugin; can be repeated" };
    private readonly Option<string[]> _variables = new("--exec-env") { Description = "KEY=VALUE for the plugin's environment, or KEY-" };

    public static Command Build()
    {
        var set = new CredentialChanges();
        var command = new Command("set-credentials", "Set a user entry in kubeconfig")
        {
            set._certificate, set._key, set._embed, set._token, set._username, set._password, set._provider, set._settings,
            set._command, set._version, set._mode, set._clusterInfo, set._arguments, set._variables,
        };
        return ConfigAction.Writing(command, "NAME", set.Run);
    }

    private string Run(ConfigAction run)
    {
        bool IsSet(Option<string?> option) => !string.IsNullOrEmpty(run.Arguments.GetValue(option));
        var (name, embeds, isBasic) = (run.Exactly(1)[0], run.Arguments.GetValue(_embed), IsSet(_username) || IsSet(_password));
        if (name.Length == 0) throw new CommandException("you must specify a non-empty user name");
        if (isBasic && IsSet(_token))
            throw new CommandException(
                "you cannot specify more than one authentication method at the same time: --token, --username/--password");
        if (embeds && !IsSet(_certificate) && !IsSet(_key))
            throw new CommandException("you must specify a --client-certificate or --client-key to embed");
        if (run.Arguments.GetValue(_mode) is not (null or "IfAvailable" or "Never" or "Always"))
            throw new CommandException("invalid interactive mode type, can be only IfAvailable, Never, Always");
        var user = run.Files.FindOrAdd(Users, name);
        run.CopyFile(Users, name, _certificate, embeds);
        run.CopyFile(Users, name, _key, embeds);
        if (isBasic) user.Remove("token");
        if (IsSet(_token)) (user["username"], user["password"]) = (null, null);
        run.Copy(user, _token, _username, _password);
        SetProvider(run, user);
        SetPlugin(run, user);
        return $"User \"{name}\" set.";
    }

    private void SetProvider(ConfigAction run, JsonObject user)
    {
        if (run.Arguments.GetValue(_provider) is { } name && (user["auth-provider"] as JsonObject)?["name"]?.ToString() != name)
            user["auth-provider"] = new JsonObject { ["name"] = name };
        var settings = CommaLists.Split(run.Arguments.GetValue(_settings)).Select(pair => Pair(pair, _settings)).ToList();
        if (user["auth-provider"] is not JsonObject provider) return;
        if (provider["config"] is not JsonObject config) provider["config"] = config = [];
        foreach (var (key, value) in settings)
        {
            if (value is null) config.Remove(key);
            else config[key] = value;
        }
    }

    private void SetPlugin(ConfigAction run, JsonObject user)
    {
        if (run.Has(_command) && user["exec"] is not JsonObject) user["exec"] = new JsonObject();
        var changes = (run.Arguments.GetValue(_variables) ?? []).Select(pair => Pair(pair, _variables)).ToList();
        if (user["exec"] is not JsonObject exec) return;
        if (run.Has(_command)) (exec["command"], exec["args"]) = (run.Arguments.GetValue(_command), null);
        if (run.Has(_version)) exec["apiVersion"] = run.Arguments.GetValue(_version);
        if (run.Has(_mode)) exec["interactiveMode"] = run.Arguments.GetValue(_mode);
        if (run.Has(_clusterInfo)) exec["provideClusterInfo"] = run.Arguments.GetValue(_clusterInfo);
        if (CommaLists.Split(run.Arguments.GetValue(_arguments)).ToList() is [_, ..] words) exec["args"] = new JsonArray([.. words]);
        foreach (var (key, value) in changes)
        {
            if (exec["env"] is not JsonArray variables) exec["env"] = variables = [];
            var known = variables.OfType<JsonObject>().FirstOrDefault(v => v["name"]?.ToString() == key);
            if (value is null) variables.Remove(known);
            else if (known is not null) known["value"] = value;
            else variables.Add((JsonNode)new JsonObject { ["name"] = key, ["value"] = value });
        }
    }

    /// <returns>The value is null for <c>KEY-</c>.</returns>
    private static (string Key, string? Value) Pair(string text, Option option) => text.Split('=', 2) switch
    {
        [{ Length: > 0 } key, var value] => (key, value),
        [[_, .., '-']] => (text[..^1], null),
        _ => throw new CommandException($"invalid {option.Name[2..]} format: {text}"),
    };
}
