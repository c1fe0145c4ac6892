using System.Text;
using MiniKube.Benchmarks.Api;

namespace MiniKube.Benchmarks.Tests.Api;

public sealed class ApiAnswersTests
{
    [Fact]
    public void Only_different_and_complete_pods_count()
    {
        var withoutStatus = Field(2, Field(1, Field(1, "c")) + Field(2, "spec"));
        Assert.Equal(2, ApiAnswers.CountPods(List("PodList", Pod("a") + Pod("b") + Pod("a") + withoutStatus)));
    }

    [Fact]
    public void Other_responses_and_cut_lists_are_refused() => Assert.All(
        [Bytes("""{"kind":"PodList"}"""), List("Status", Pod("a")), List("PodList", Pod("a"))[..^1]],
        body => Assert.Throws<InvalidDataException>(() => ApiAnswers.CountPods(body)));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Events_are_read_when_they_are_complete(bool protobuf)
    {
        ReadOnlySpan<byte> stream = Bytes(Event("ADDED") + Event("MODIFIED") + Event("MODIFIED")[..^1]);
        List<long?> stamps = [];

        while (ApiAnswers.TryReadEvent(ref stream, protobuf, out var stamp)) stamps.Add(stamp);

        Assert.Equal([null, 42], stamps);
        Assert.Equal(Event("MODIFIED").Length - 1, stream.Length);

        string Event(string type)
        {
            var frame = Field(1, type) + Field(2, Field(1, "stamp") + Field(2, "42") + "7");
            return protobuf ? $"\0\0\0{(char)frame.Length}{frame}" : $$$"""{"type":"{{{type}}}","object":{"stamp":"42"}}""" + "\n";
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Each_pod_has_a_name_of_its_own(bool protobuf) =>
        Assert.Contains("web-7d9c8b6f5d-00042", Encoding.Latin1.GetString(GoPods.Body(42, protobuf)), StringComparison.Ordinal);

    private static string Pod(string name) => Field(2, Field(1, Field(1, name)) + Field(2, "spec") + Field(3, "status"));

    private static byte[] List(string kind, string items) => Bytes("k8s\0" + Field(1, Field(1, "v1") + Field(2, kind)) + Field(2, items));

    private static string Field(int number, string content) => $"{(char)((number << 3) | 2)}{(char)content.Length}{content}";

    private static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);
}
