using System.Buffers;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>Counts the records of a TLS connection. Each has a five-byte header that ends with the length of its body.</summary>
internal sealed class RecordCounter
{
    private int _headerBytes;
    private int _length;
    private long _bodyLeft;

    /// <returns>The number of headers that end in these bytes.</returns>
    public int Read(ReadOnlySequence<byte> bytes)
    {
        var reader = new SequenceReader<byte>(bytes);
        var records = 0;
        while (true)
        {
            var skipped = Math.Min(_bodyLeft, reader.Remaining);
            reader.Advance(skipped);
            _bodyLeft -= skipped;
            if (!reader.TryRead(out var next)) return records;
            _length = ((_length << 8) | next) & 0xFFFF;
            if (++_headerBytes == 5) (_headerBytes, _bodyLeft, records) = (0, _length, records + 1);
        }
    }
}
