using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>The errors that the validation of one value has found within its budget.</summary>
/// <param name="root">The path of the value, if messages name its parts relative to it.</param>
internal sealed class SchemaErrors(SchemaBudget? budget = null, FieldPath? root = null)
{
    private const int StepsPerError = 10;
    private const string TooMany = "the schema has too many rules for an object of this size";

    private readonly SchemaBudget _budget = budget ?? new SchemaBudget();
    private List<FieldError>? _found;
    private int _unreported;
    private bool _hasEnded;

    public IReadOnlyList<FieldError> Found => _hasEnded
        ? [.. _found ?? [], FieldError.Forbidden(FieldPath.Root, TooMany)]
        : _found ?? (IReadOnlyList<FieldError>)[];

    public FieldPath Root { get; } = root ?? FieldPath.Root;

    /// <summary>Errors are only counted. They have to be removed before this is reset.</summary>
    public bool IsQuiet { get; set; }

    public int Count => (_found?.Count ?? 0) + _unreported;

    public long StepsLeft => _budget.Left;

    /// <summary>Called for an error before its message is built.</summary>
    /// <returns>False if the error has been counted, and need not be added.</returns>
    public bool Reports()
    {
        if (IsQuiet) _unreported++;
        return !IsQuiet;
    }

    public void Add(FieldError error)
    {
        if (Reports()) (_found ??= []).Add(error);
        Spend(StepsPerError + error.Detail.Length); // a detail can repeat a part of the schema
    }

    /// <param name="count">An earlier <see cref="Count"/>.</param>
    public void RemoveFrom(int count)
    {
        if (IsQuiet) _unreported -= Count - count;
        else _found?.RemoveRange(count, _found.Count - count);
    }

    public string NameOf(FieldPath path) => path == Root ? ""
        : Root.Parent is null ? path.ToString()
        : path.ToString()[Root.ToString().Length..].TrimStart('.');

    /// <returns>False if the value has taken too many steps. That is an error, and nothing else is checked.</returns>
    public bool Spend(long steps)
    {
        _hasEnded |= !_budget.Spend(steps);
        return !_hasEnded;
    }
}
