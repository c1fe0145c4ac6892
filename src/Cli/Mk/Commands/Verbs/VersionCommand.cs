using System.CommandLine;
using System.Reflection;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Release;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk version</c> and <c>mk cluster-info</c>.</summary>
public static class VersionCommand
{
    public static Command Build()
    {
        var client = new Option<bool>("--client") { Description = "show the client version only (no server required)" };
        var output = new Option<string?>("--output", "-o") { Description = "output format: json|yaml", HelpName = "FORMAT" };
        var kubeconfig = new Option<string?>("--kubeconfig") { Description = "path to the kubeconfig file", HelpName = "FILE" };
        var command = new Command("version", "Print the version of MiniKube, and the Kubernetes versions of the client and the server")
        {
            client, output, kubeconfig,
        };
        command.SetAction(async (arguments, cancellation) =>
        {
            var format = arguments.GetValue(output);
            if (format is not (null or "" or "json" or "yaml")) throw new CommandException("--output must be 'yaml' or 'json'");
            JsonObject? server = null;
            try
            {
                if (!arguments.GetValue(client)) server = await ServerAsync(arguments.GetValue(kubeconfig), cancellation);
            }
            finally
            {
                // Like kubectl, prints what it knows before the error if there is no server.
                await WriteAsync(format, server);
            }

            return 0;
        });
        return command;
    }

    public static Command ClusterInfo() =>
        new Connection().Verb(new Command("cluster-info", "Display cluster information"), async (session, _, cancellation) =>
        {
            await session.GetAsync("/version", cancellation);
            await Console.Out.WriteLineAsync($"Kubernetes control plane is running at {session.Client.Server.ToString().TrimEnd('/')}",
                CancellationToken.None);
            return 0;
        });

    /// <summary>The version of Kubernetes that this program implements, as kubectl reports its own.</summary>
    private static JsonObject Client() => new()
    {
        ["major"] = KubernetesVersion.Major,
        ["minor"] = KubernetesVersion.Minor,
        ["gitVersion"] = KubernetesVersion.Git,
        ["gitCommit"] = Commit(),
        ["platform"] = $"linux/{System.Runtime.InteropServices.RuntimeInformation.ProcessArchitecture.ToString().ToLowerInvariant()}",
    };

    internal static string OwnVersion() =>
        "v" + typeof(VersionCommand).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    private static string Commit() => ProgramForm.Current.Commit;

    private static async Task<JsonObject> ServerAsync(string? kubeconfig, CancellationToken cancellationToken)
    {
        await using var session = Connection.Open(kubeconfig);
        return await session.GetAsync("/version", cancellationToken);
    }

    private static async Task WriteAsync(string? format, JsonObject? server)
    {
        var (client, build) = (Client(), ProgramForm.Current.NativeBuild);
        if (string.IsNullOrEmpty(format))
        {
            await Console.Out.WriteLineAsync($"MiniKube Version: {OwnVersion()} (commit {(Commit() is [_, ..] id ? id : "unknown")})");
            await Console.Out.WriteLineAsync($"Client Version: {(string?)client["gitVersion"]}");
            if (build is not null) await Console.Out.WriteLineAsync($"Native Build: {build}");
            if (server is not null) await Console.Out.WriteLineAsync($"Server Version: {(string?)server["gitVersion"]}");
            return;
        }

        var own = new JsonObject { ["gitVersion"] = OwnVersion(), ["gitCommit"] = Commit() };
        if (build is not null) own["nativeBuild"] = build;
        var document = new JsonObject { ["clientVersion"] = client, ["minikubeVersion"] = own };
        if (server is not null) document["serverVersion"] = server;
        await Console.Out.WriteAsync(OutputOption.Format(format, document, _ => throw new CommandException("a version has no name")));
    }
}
