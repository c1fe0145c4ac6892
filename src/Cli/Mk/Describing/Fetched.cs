using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>Something that a description shows, or the server's reason for refusing it. The description is printed either way.</summary>
internal sealed record Fetched<T>(T? Value, StatusException? Error)
    where T : class;

internal static class Fetched
{
    public static async Task<Fetched<T>> OrErrorAsync<T>(this Task<T> request)
        where T : class
    {
        try
        {
            return new(await request, null);
        }
        catch (StatusException e)
        {
            return new(null, e);
        }
    }
}
