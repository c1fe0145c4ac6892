using System.Text;
using System.Text.Json;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Client.Tests.Rest;

public sealed class WatchReaderTests
{
    [Theory]
    [InlineData("""{"type":"ERROR","object":{"kind":"Status","message":"LONG"}}""")]
    [InlineData("""{"object":{"kind":"Status","message":"LONG"},"type":"ERROR"}""")]
    [InlineData("""{"type":"LONG","object":{}}""")]
    public async Task A_long_error_or_type_is_not_decoded(string line)
    {
        using var stream = new MemoryStream(
            Encoding.UTF8.GetBytes(line.Replace("LONG", new string('x', RawClient.MaxErrorBytes), StringComparison.Ordinal) + "\n"));
        Assert.InRange((await Assert.ThrowsAsync<JsonException>(() => NamesAsync(stream))).Message.Length, 1, 100);
    }

    [Fact]
    public async Task Events_can_span_buffers()
    {
        string[] names = ["a", new('b', 100_000), "c", new('d', 16_384), "e"];
        using var stream = new MemoryStream(Encoding.UTF8.GetBytes(
            string.Concat(names.Select(name => $$"""{"type":"ADDED","object":{"metadata":{"name":"{{name}}"} } }""" + "\n"))));
        Assert.Equal(names, await NamesAsync(stream));
    }

    [Fact]
    public async Task An_unfinished_line_is_not_scanned_again()
    {
        using var stream = new LateLineBreak(Encoding.UTF8.GetBytes("""{"type":"ADDED", "object":{"metadata":{"name":"a"}}}""" + "\n"));
        Assert.Equal(["a"], await NamesAsync(stream));
    }

    private static async Task<string[]> NamesAsync(Stream stream) =>
        await WatchReader.ReadAsync(stream, ObjectFormat<Pod>.Typed, _ => { }, default).Select(e => e.Object.Metadata!.Name!).ToArrayAsync();

    /// <summary>Returns one byte at a time, and replaces each space with a line break once the reader has seen it.</summary>
    private sealed class LateLineBreak(byte[] bytes) : MemoryStream(bytes)
    {
        private Memory<byte> _previous;

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            _previous.Span.Replace((byte)' ', (byte)'\n');
            _previous = buffer[..1];
            return base.ReadAsync(_previous, cancellationToken);
        }
    }
}
