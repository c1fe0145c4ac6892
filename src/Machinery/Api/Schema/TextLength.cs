namespace MiniKube.Machinery.Api.Schema;

/// <summary>Schemas and expressions measure texts in code points.</summary>
internal static class TextLength
{
    public static int Of(string text)
    {
        var count = text.Length;
        if (!text.AsSpan().ContainsAnyInRange('\uDC00', '\uDFFF')) return count;
        for (var i = 1; i < text.Length; i++)
        {
            if (char.IsSurrogatePair(text[i - 1], text[i])) count--;
        }

        return count;
    }
}
