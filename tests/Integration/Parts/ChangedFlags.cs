using System.Globalization;
using System.Reflection;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Integration.Tests.Parts;

/// <summary>Turns the options of a component into the command line of its program.</summary>
internal static class ChangedFlags
{
    /// <exception cref="ArgumentException">An option that has no flag differs from its default.</exception>
    public static IEnumerable<string> Of(object options, object defaults) => options.GetType().GetProperties()
        .Where(property => property.CanWrite).SelectMany(property => Of(property, property.GetValue(options), property.GetValue(defaults)));

    private static IEnumerable<string> Of(PropertyInfo property, object? value, object? usual)
    {
        if (property.IsDefined(typeof(FlagGroupAttribute))) return Of(value!, usual!);
        if (Text(value) == Text(usual)) return [];
        var flag = property.GetCustomAttribute<FlagAttribute>() ?? throw new ArgumentException($"{property.Name} has no flag");
        return [$"--{flag.Name}={Text(value)}"];
    }

    private static string? Text(object? value) => value switch
    {
        bool isOn => isOn ? "true" : "false",
        TimeSpan span => GoDuration.Format(span),
        IEnumerable<string> items => string.Join(',', items),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture),
    };
}
