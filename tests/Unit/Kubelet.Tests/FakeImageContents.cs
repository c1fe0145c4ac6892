using System.Diagnostics;
using MiniKube.Node.Kubelet.Volumes.Types.Image;

namespace MiniKube.Kubelet.Tests;

/// <summary>Images whose files are made by a shell script.</summary>
internal sealed class FakeImageContents : IImageContents
{
    /// <summary>Null for empty images.</summary>
    public string? Script { get; set; }

    public Exception? Failure { get; set; }

    public List<string> Calls { get; } = [];

    public static async Task RunAsync(string folder, string script)
    {
        using var shell = Process.Start(new ProcessStartInfo("bash", ["-ec", script]) { WorkingDirectory = folder })!;
        await shell.WaitForExitAsync();
        Assert.Equal(0, shell.ExitCode);
    }

    public Task MountAsync(string key, string image, string folder, CancellationToken cancellationToken)
    {
        lock (Calls) Calls.Add("mount");
        if (Failure is not null) throw Failure;
        return Script is null ? Task.CompletedTask : RunAsync(folder, Script);
    }

    public Task ReleaseAsync(string key, CancellationToken cancellationToken)
    {
        lock (Calls) Calls.Add("release");
        return Task.CompletedTask;
    }
}
