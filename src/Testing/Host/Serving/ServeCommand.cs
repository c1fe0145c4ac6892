using System.Text.Json.Nodes;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;

namespace MiniKube.Testing.Host.Serving;

/// <summary>The flags of <c>mk-testing-host serve</c>.</summary>
internal sealed record ServeOptions
{
    [Flag("temp-dir", "The folder in which the host makes a folder of its own. The default is the system's folder for temporary files.")]
    public string TempDir { get; init; } = "";
}

/// <summary>Starts and stops clusters on request. The first line on standard output has the address and the token of the
/// <see cref="ControlServer"/>. The command ends when standard input is closed, which the system does however the parent ends.</summary>
internal static class ServeCommand
{
    public static async Task<int> RunAsync(string[] args)
    {
        var flags = FlagBinder.Bind<ServeOptions>("mk-testing-host serve", args, "MK_TESTING");
        if (flags.Options is not { } options) return flags.Report();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddComponent((_, stop) => ServeAsync(options, stop));
        return await builder.RunAsProcessAsync("mk-testing-host", new LoggingFlags { Verbosity = -1 });
    }

    private static async Task ServeAsync(ServeOptions options, CancellationToken cancellationToken)
    {
        using var folder = HostFolder.Create(options.TempDir.Length > 0 ? options.TempDir : Path.GetTempPath());
        HandshakeKeys.TrackIn(folder.Path);
        await using var clusters = new ServedClusters(folder.Path);
        await using var server = await ControlServer.StartAsync(clusters, cancellationToken);
        Console.WriteLine(new JsonObject { ["address"] = server.Address, ["token"] = server.Token }.ToJsonString());
        await Task.Factory.StartNew(ReadToEnd, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .WaitAsync(cancellationToken);
    }

    private static void ReadToEnd()
    {
        using var input = Console.OpenStandardInput();
        input.CopyTo(Stream.Null);
    }
}
