namespace MiniKube.Integration.Tests.CommandLines;

public sealed class StandardInputTests
{
    /// <summary>dd makes the pipe non-blocking. The writer sends its second half only when mk has taken the first out of the pipe.
    /// </summary>
    [Fact]
    public async Task A_slow_writer_is_waited_for_on_a_non_blocking_pipe()
    {
        const string Script = """
            { head -c 200000 /dev/zero | tr '\0' '\n'; sleep 1; echo '{"apiVersion": "v1", "kind": "List", "items": []}'; } |
              { dd iflag=nonblock count=0 status=none; "$0" rehearse -f -; }
            """;

        var result = await Tool.RunAsync("sh", ["-c", Script, TestedPrograms.PathOf("mk")]);

        Assert.Contains("no nodes", result.Error, StringComparison.OrdinalIgnoreCase);
    }
}
