using Microsoft.Extensions.Logging.Abstractions;

namespace MiniKube.Kubelet.Tests;

public sealed class ProcessAliasTests
{
    [Fact]
    public async Task A_process_called_kubelet_runs_until_the_kubelet_ends()
    {
        string folder;
        using (var alias = ProcessAlias.TryStart(NullLogger.Instance)!)
        {
            folder = $"/proc/{alias.Id}";
            // The kernel sets the arguments a moment after the start has returned.
            string[] arguments;
            while ((arguments = (await File.ReadAllTextAsync(folder + "/cmdline")).Split('\0')) is [""]) await Task.Delay(10);
            Assert.Equal("kubelet", Path.GetFileName(arguments[0]));
            Assert.Equal("kubelet\n", await File.ReadAllTextAsync(folder + "/comm"));
        }

        for (var wait = 0; wait < 2000 && Directory.Exists(folder); wait++) await Task.Delay(10);
        Assert.False(Directory.Exists(folder));
    }
}
