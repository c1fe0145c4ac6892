using System.Text;
using System.Text.Json;
using MiniKube.Machinery.Api;

namespace MiniKube.Api.Tests;

public sealed class JsonCursorTests
{
    private static readonly string[] Characters = ["a", "é", "\\\"", "\\\\", "\\n", "\\u0022", "{", "}", "[", "]", ",", ":", " ", "0123456789"];
    private static readonly string[] Words = ["true", "false", "null", "0", "-12", "1.5e+3"];
    private static readonly string[] Spaces = ["", "", " ", "\r\n\t"];

    [Fact]
    public void Finds_and_skips_the_tokens_that_the_reader_of_dotnet_does()
    {
        var random = new Random(1);
        for (int i = 0; i < 2000; i++)
            Compare(Encoding.UTF8.GetBytes(Value(random, depth: 4)), random);
    }

    private static void Compare(byte[] json, Random random)
    {
        var cursor = new JsonCursor(json);
        for (var reader = new Utf8JsonReader(json); reader.Read();)
        {
            bool isName = reader.TokenType == JsonTokenType.PropertyName;
            Assert.Equal(isName ? JsonTokenType.String : reader.TokenType, cursor.Next());
            if (cursor.Type == JsonTokenType.String)
            {
                Assert.Equal(reader.GetString(), Encoding.UTF8.GetString(cursor.Text));
            }
            else if (random.Next(4) == 0)
            {
                var start = (int)reader.TokenStartIndex;
                reader.Skip();
                cursor.Skip();
                Assert.Equal(json[start..(int)reader.BytesConsumed], cursor.Token.ToArray());
            }
        }
    }

    private static string Value(Random random, int depth)
    {
        return One(Spaces) + random.Next(depth == 0 ? 2 : 5) switch
        {
            0 => One(Words),
            1 => Text(),
            2 => $"[{Several(4, ",", () => Value(random, depth - 1))}{One(Spaces)}]",
            _ => $"{{{Several(4, ",", () => $"{One(Spaces)}{Text()}{One(Spaces)}:{Value(random, depth - 1)}")}}}",
        } + One(Spaces);

        string One(string[] choices) => choices[random.Next(choices.Length)];
        string Text() => $"\"{Several(16, "", () => One(Characters))}\"";
        string Several(int most, string separator, Func<string> next) =>
            string.Join(separator, Enumerable.Range(0, random.Next(most)).Select(_ => next()));
    }
}
