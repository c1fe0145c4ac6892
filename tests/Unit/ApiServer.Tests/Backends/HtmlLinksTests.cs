using System.Text;
using MiniKube.ControlPlane.ApiServer.Backends;

namespace MiniKube.ApiServer.Tests.Backends;

public sealed class HtmlLinksTests
{
    [Theory]
    [InlineData("""<a href="/x">test</a>""", """<a href="P/x">test</a>""")]
    [InlineData("<A class=b HREF = '/x'><img src=/y><img src=/z/>", "<A class=b HREF = 'P/x'><img src=P/y><img src=P/z/>")]
    [InlineData("""<p href="/x" title="/y">""", """<p href="/x" title="/y">""")]
    [InlineData("""<a data-x="<a href='/x'>" href>a < b</a>""", """<a data-x="<a href='/x'>" href>a < b</a>""")]
    [InlineData("""<script src="/s">"<a href='/x'>"</script><a href="/é">""", """<script src="P/s">"<a href='/x'>"</script><a href="P/é">""")]
    [InlineData("""<a href="/cut""", """<a href="/cut""")]
    public async Task Only_links_change(string page, string expected)
    {
        using var from = new OneByteAtATime(Encoding.UTF8.GetBytes(page));
        using var to = new MemoryStream();
        await new HtmlLinks(link => "P" + link).CopyAsync(from, to, CancellationToken.None);
        Assert.Equal(expected, Encoding.UTF8.GetString(to.ToArray()));
    }

    [Fact]
    public async Task Long_replacements_are_written_in_pieces()
    {
        using var from = new MemoryStream(Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat("<a href=/>", 100))));
        using var to = new Pieces();
        await new HtmlLinks(link => new string('p', 30_000) + link).CopyAsync(from, to, CancellationToken.None);
        Assert.Equal(100 * 30_010, to.Length);
        Assert.InRange(to.Largest, 1, 64 * 1024);
    }

    private sealed class Pieces : MemoryStream
    {
        public int Largest { get; private set; }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Largest = Math.Max(Largest, buffer.Length);
            return base.WriteAsync(buffer, cancellationToken);
        }
    }

    private sealed class OneByteAtATime(byte[] content) : MemoryStream(content)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..1], cancellationToken);
    }
}
