using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Authentication;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary>The options of <c>mk kubeconfig</c> that put a service account in the administrator's place.</summary>
internal sealed class AccountKubeconfig
{
    private const string DefaultDuration = "720h", UserPrefix = "system:serviceaccount:";

    private readonly Option<string?> _account = new("--service-account", "--serviceaccount")
    {
        Description = "use a token of this service account instead of the administrator's certificate",
        HelpName = "[NAMESPACE/]NAME",
    };
    private readonly Option<string?> _namespace = new("--namespace", "-n")
    {
        Description = "the namespace of the service account (default: default)",
        HelpName = "NAME",
    };
    private readonly Option<string?> _duration = new("--duration")
    {
        Description = $"how long the token is valid, at least 10m (default {DefaultDuration})",
        HelpName = "DURATION",
    };

    public IEnumerable<Option> Options => [_account, _namespace, _duration];

    /// <param name="admin">The administrator's kubeconfig, which is the result if no account is named.</param>
    public async Task<string> ApplyAsync(ParseResult result, string admin, ClusterPaths paths, CancellationToken cancellationToken)
    {
        if (result.GetValue(_account) is not { } account)
        {
            return Options.FirstOrDefault(option => result.GetResult(option) is { Implicit: false }) is { } given
                ? throw new CommandException($"{given.Name} requires {_account.Name}")
                : admin;
        }

        var (ns, name) = Parse(account, result.GetValue(_namespace));
        var text = result.GetValue(_duration) ?? DefaultDuration;
        if (!GoDuration.TryParse(text, out var duration) || duration < TimeSpan.FromMinutes(10))
            throw new CommandException($"--duration must be at least 10m, and written like 24h, not \"{text}\"");
        await using var client = KubeClient.FromKubeConfig(paths.AdminKubeconfig);
        var request = new TokenRequest { Spec = new() { ExpirationSeconds = (long)duration.TotalSeconds } };
        var issued = await client.Resource<ServiceAccount>().CreateSubresourceAsync(ns, name, "token", request, cancellationToken);
        return WithToken(admin, ns, name, issued.Status!.Token!);
    }

    /// <summary>Also reads NAMESPACE:NAME, as kubectl's <c>--serviceaccount</c> does, and the account's user name.</summary>
    internal static (string Namespace, string Name) Parse(string account, string? selected)
    {
        if (account.StartsWith(UserPrefix, StringComparison.Ordinal)) account = account[UserPrefix.Length..];
        var (ns, name) = account.Split(['/', ':'], 2) is [var first, var second] ? (first, second) : (selected ?? "default", account);
        if (selected is not null && selected != ns)
            throw new CommandException($"the namespace of \"{account}\" does not match --namespace \"{selected}\"");
        return (NameRules.Dns1123Label(ns) ?? NameRules.Dns1123Subdomain(name)) is null
            ? (ns, name)
            : throw new CommandException($"\"{ns}/{name}\" is not a valid NAMESPACE/NAME of a service account");
    }

    /// <summary>Replaces all users, and selects the account's namespace in each context.</summary>
    internal static string WithToken(string admin, string ns, string name, string token)
    {
        var (config, user) = (YamlDocuments.Parse(admin)[0], $"{UserPrefix}{ns}:{name}");
        config["users"] = new JsonArray(new JsonObject { ["name"] = user, ["user"] = new JsonObject { ["token"] = token } });
        foreach (var context in config["contexts"]!.AsArray().Select(entry => entry!["context"]!))
            (context["user"], context["namespace"]) = (user, ns);
        return YamlText.From(Encoding.UTF8.GetBytes(config.ToJsonString()));
    }
}
