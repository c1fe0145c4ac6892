using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Formats;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary><c>mk create configmap</c> and <c>mk create secret generic|tls|docker-registry</c>.</summary>
internal static class Configuration
{
    public static Command ConfigMap()
    {
        var sources = new DataSources(isSecret: false);
        return Generator.Of(sources.AddTo(new Command("configmap", "Create a config map from a local file, directory or literal value")),
            Words.Argument("NAME", "name of the object"), (arguments, words) =>
            {
                var name = Generator.RequiredName(arguments, words);
                var item = Generator.Object("v1", "ConfigMap", name);
                foreach (var (key, value) in sources.Read(arguments, name))
                {
                    var member = Utf8.IsValid(value) ? "data" : "binaryData";
                    item[member] ??= new JsonObject();
                    item[member]![key] = member == "data" ? Encoding.UTF8.GetString(value) : Convert.ToBase64String(value);
                }

                return item;
            }, "configmap:", "cm");
    }

    public static Command Secret()
    {
        var sources = new DataSources(isSecret: true);
        var type = new Option<string?>("--type") { Description = "type of the secret to create" };
        var generic = sources.AddTo(new Command("generic", "Create a secret from a local file, directory, or literal value"));
        generic.Options.Add(type);
        return new Command("secret", "Create a secret using a specified subcommand")
        {
            Generator.Of(generic, Words.Argument("NAME", "name of the object"),
                (arguments, words) =>
                {
                    var name = Generator.RequiredName(arguments, words);
                    return Of(name, arguments.GetValue(type), sources.Read(arguments, name));
                }, "secret"),
            Tls(),
            DockerRegistry(),
        };
    }

    private static Command Tls()
    {
        var certificate = new Option<string>("--cert") { Description = "path to the PEM encoded certificate", HelpName = "FILE" };
        var key = new Option<string>("--key") { Description = "path to the PEM encoded private key", HelpName = "FILE" };
        return Generator.Of(new Command("tls", "Create a TLS secret") { certificate, key }, Words.Argument("NAME", "name of the object"),
            (arguments, words) =>
            {
                var name = words.Name(arguments);
                if (arguments.GetValue(certificate) is not [_, ..] certificateFile || arguments.GetValue(key) is not [_, ..] keyFile)
                    throw new CommandException("key and cert must be specified");
                var (chain, secret) = (DataSources.Bytes(certificateFile), DataSources.Bytes(keyFile));
                return KeyPairCheck.Problem(chain, secret) is { } problem
                    ? throw new CommandException("tls: " + problem)
                    : Of(name, "kubernetes.io/tls", new() { ["tls.crt"] = chain, ["tls.key"] = secret });
            }, "secret");
    }

    private static Command DockerRegistry()
    {
        var server = new Option<string>("--docker-server")
        {
            Description = "server location of the Docker registry",
            DefaultValueFactory = _ => "https://index.docker.io/v1/",
        };
        var user = new Option<string>("--docker-username") { Description = "username for Docker registry authentication" };
        var password = new Option<string>("--docker-password") { Description = "password for Docker registry authentication" };
        var mail = new Option<string?>("--docker-email") { Description = "email for the Docker registry" };
        return Generator.Of(
            new Command("docker-registry", "Create a secret for use with a Docker registry") { server, user, password, mail },
            Words.Argument("NAME", "name of the object"), (arguments, words) =>
            {
                var name = Generator.RequiredName(arguments, words);
                if (arguments.GetValue(user) is not [_, ..] account || arguments.GetValue(password) is not [_, ..] secret
                    || arguments.GetValue(server) is not [_, ..] registry)
                {
                    throw new CommandException(
                        "either --from-file or the combination of --docker-username, --docker-password and --docker-server is required");
                }

                var config = DockerConfig(registry, account, secret, arguments.GetValue(mail));
                return Of(name, "kubernetes.io/dockerconfigjson", new() { [".dockerconfigjson"] = Encoding.UTF8.GetBytes(config) });
            }, "secret");
    }

    /// <summary>Byte for byte as kubectl writes it, so that the two programs do not change each other's Secret.</summary>
    private static string DockerConfig(string registry, string user, string password, string? mail)
    {
        (string Name, string? Value)[] members =
        [
            ("username", user), ("password", password), ("email", mail),
            ("auth", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}"))),
        ];
        var entry = members.Where(m => !string.IsNullOrEmpty(m.Value)).Select(m => $"\"{m.Name}\":{SortedJson.Write(m.Value)}");
        return "{\"auths\":{" + SortedJson.Write(registry) + ":{" + string.Join(',', entry) + "}}}";
    }

    private static JsonObject Of(string name, string? type, Dictionary<string, byte[]> data)
    {
        var item = Generator.Object("v1", "Secret", name);
        var encoded = new JsonObject(data.Select(d => KeyValuePair.Create(d.Key, (JsonNode?)Convert.ToBase64String(d.Value))));
        if (encoded.Count > 0) item["data"] = encoded;
        if (type is not null) item["type"] = type;
        return item;
    }
}
