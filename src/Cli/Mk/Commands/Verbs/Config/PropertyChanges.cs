using System.Buffers.Text;
using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using MiniKube.Machinery.Api.KubeConfigs;

namespace MiniKube.Cli.Mk.Commands.Verbs.Config;

/// <summary><c>mk config set</c> and <c>unset</c>, for a property such as <c>clusters.api.example.com.server</c>.</summary>
internal static class PropertyChanges
{
    public static Command Set()
    {
        var raw = ConfigAction.Flag("--set-raw-bytes", "the value of a property that ends in -data is not base64 yet");
        return ConfigAction.Writing(new Command("set", "Set an individual value in a kubeconfig file") { raw }, "PROPERTY VALUE", run =>
        {
            var (path, value) = (run.Exactly(2)[0], run.Names[1]);
            if (value.Length == 0) throw new CommandException("you cannot use set to unset a property");
            if (path == KubeConfigDocument.Current) run.Files.SetCurrentContext(value);
            else if (Parse(path) is (var section, var name, { } member))
                run.Files.FindOrAdd(section, name)[member.Name] = Typed(member, value, run.Arguments.GetValue(raw));
            else throw new CommandException($"can't set a map to a value: {path}");
            return $"Property \"{path}\" set.";
        });
    }

    public static Command Unset() =>
        ConfigAction.Writing(new Command("unset", "Unset an individual value in a kubeconfig file"), "PROPERTY", Unset);

    private static string Unset(ConfigAction run)
    {
        var path = run.Exactly(1)[0];
        if (path == KubeConfigDocument.Current) run.Files.SetCurrentContext("");
        else if (!KubeConfigDocument.Sections.Contains(path)) Remove(run, Parse(path));
        else foreach (var name in run.Files.Names(path)) Remove(run, (path, name, null));
        return $"Property \"{path}\" unset.";
    }

    private static void Remove(ConfigAction run, (string Section, string Name, JsonPropertyInfo? Member) property)
    {
        var (section, name, member) = property;
        if (member is null) run.Files.FileOf(section, name)?.Section(section).Remove(name);
        else (run.Files.Find(section, name) ?? throw new CommandException($"current map key `{name}` is invalid")).Remove(member.Name);
    }

    /// <summary>Names may contain dots, so a name ends where a known member begins.</summary>
    private static (string Section, string Name, JsonPropertyInfo? Member) Parse(string path)
    {
        if (path.Length == 0) throw new CommandException("you must specify a property");
        var steps = path.Split('.');
        var members = steps switch
        {
            [KubeConfigDocument.Clusters, _, ..] => KubeConfigJson.Default.KubeConfigCluster.Properties,
            [KubeConfigDocument.Contexts, _, ..] => KubeConfigJson.Default.KubeConfigContext.Properties,
            [KubeConfigDocument.Users, _, ..] => KubeConfigJson.Default.KubeConfigUser.Properties,
            _ => throw Unknown(path),
        };
        var at = Array.FindIndex(steps, 2, step => members.Any(m => m.Name == step));
        if (at < 0) return (steps[0], string.Join('.', steps[1..]), null);
        if (at < steps.Length - 1) throw Unknown(path);
        return (steps[0], string.Join('.', steps[1..at]), members.First(m => m.Name == steps[at]));
    }

    private static JsonNode Typed(JsonPropertyInfo member, string value, bool isRaw)
    {
        if (member.PropertyType == typeof(bool?))
        {
            return value.ToUpperInvariant() switch
            {
                "1" or "T" or "TRUE" => true,
                "0" or "F" or "FALSE" => false,
                _ => throw new CommandException($"{member.Name} must be true or false, not \"{value}\""),
            };
        }

        if (member.PropertyType != typeof(string)) throw new CommandException($"can't set {member.Name} to a single value");
        if (!member.Name.EndsWith("-data", StringComparison.Ordinal)) return value;
        if (isRaw) return Convert.ToBase64String(Encoding.UTF8.GetBytes(value));
        return Base64.IsValid(value)
            ? Convert.ToBase64String(Convert.FromBase64String(value))
            : throw new CommandException("error decoding input value: illegal base64 data");
    }

    private static CommandException Unknown(string path) => new($"unable to parse one or more field values of {path}");
}
