using MiniKube.Testing.Host.Envtest;

namespace MiniKube.Testing.Tests.Envtest;

public sealed class AncestryTests
{
    private const int Server = 10;

    /// <param name="ancestors">The programs from the parent upwards. Their ids are 11, 12 and so on.</param>
    [Theory]
    [InlineData("/tmp/x.test go -bash", 0, "Running")]
    [InlineData("/tmp/x.test go -bash", 11, "Ended")]
    [InlineData("/tmp/x.test go -bash", 12, "Running")]
    [InlineData("/bin/sh timeout x.test", 13, "Ended")]
    [InlineData("python3 x.test go", 12, "Ended")]
    [InlineData("python3 x.test go", 11, "Detached")]
    [InlineData("/bin/sh timeout cargo-suite bash", 13, "Ended")]
    [InlineData("/bin/sh make", 11, "Detached")]
    [InlineData("/bin/sh -bash sshd", 12, "Detached")]
    [InlineData("bash", 0, "Detached")]
    public void The_suite_is_the_test_binary_or_else_the_nearest_non_launcher(string ancestors, int ended, string expected)
    {
        var processes = Processes(ancestors);
        var ancestry = new Ancestry(Server, null, processes.GetValueOrDefault);
        if (processes.Remove(ended)) processes[ended - 1] = processes[ended - 1] with { Parent = 1 };
        Assert.Equal(expected, ancestry.Check().ToString());
    }

    [Theory]
    [InlineData("7:/tmp/x.test", "Ended")]
    [InlineData("7:/bin/sh", "Detached")]
    [InlineData("7:", "Running")]
    [InlineData("nonsense", "Running")]
    public void The_script_names_a_parent_that_ended_before_the_server_started(string parent, string expected) =>
        Assert.Equal(expected, new Ancestry(Server, parent, Processes("systemd").GetValueOrDefault).Check().ToString());

    private static Dictionary<int, ProcessEntry> Processes(string ancestors)
    {
        string[] programs = ["etcd", .. ancestors.Split(' ')];
        return programs.Index().ToDictionary(p => Server + p.Index,
            p => new ProcessEntry(p.Index == programs.Length - 1 ? 1 : Server + p.Index + 1, p.Item));
    }
}
